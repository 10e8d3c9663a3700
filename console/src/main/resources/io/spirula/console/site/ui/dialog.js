import { navigate } from '../router.js';
import { endIfExpired } from '../session.js';
import { reload } from './data.js';
import { control, initialInput, parseInput } from './field.js';
import { toast } from './toast.js';
import { h, render, useState } from './view.js';
import { button, notice } from './widgets.js';

let opened = 0;

/** Opens a modal dialog with content(close, element), and returns a promise of the value that is passed to close. */
function open(title, wide, content) {
  const element = document.body.appendChild(document.createElement('dialog'));
  element.id = `dialog-${++opened}`;
  element.classList.toggle('wide', Boolean(wide));
  element.setAttribute('aria-labelledby', `${element.id}-title`);
  return new Promise(resolve => {
    const listening = new AbortController();
    const close = result => {
      listening.abort();
      element.close();
      render(null, element);
      element.remove();
      resolve(result);
    };
    for (const [target, type] of [[element, 'close'], [window, 'hashchange'], [window, 'userchange']]) {
      target.addEventListener(type, () => close(), { signal: listening.signal });
    }
    render([h('h2', { id: `${element.id}-title` }, title), content(close, element)], element);
    element.showModal();
  });
}

/** Shows content until the user closes it. */
export const showDialog = ({ title, content, wide, actions }) => open(title, wide, close =>
  [h('div', {}, content), h('div.actions', {}, actions, button('Close', () => close()))]);

/**
 * Asks for values and makes a change. An error appears in the dialog, and a success reloads the page's data.
 *
 * @param options an object with these fields:
 *   title; text: content above the fields; fields: see control(); wide;
 *   submit: the label of the button; danger: whether it is red;
 *   run(values): makes the change; done: the text of a toast, or a function that makes it from the result;
 *   next: the page to open afterwards.
 * @returns a promise of the result of run (true if it has none), or of undefined if the user cancels
 */
export const formDialog = options =>
  open(options.title, options.wide, (close, element) => h(Form, { ...options, close, element }));

function Form({ text, fields = [], submit = 'Save', danger, run, done, next, close, element }) {
  const all = fields.filter(Boolean);
  const [inputs, setInputs] = useState(() => Object.fromEntries(all.map(field => [field.name, initialInput(field)])));
  const [{ busy, error }, setStatus] = useState({});
  const shown = all.filter(field => field.when?.(inputs) ?? true);

  async function onSubmit(event) {
    event.preventDefault();
    if (busy) {
      return;
    }
    setStatus({ busy: true });
    try {
      const result = await run(Object.fromEntries(shown.map(one => [one.name, parseInput(one, inputs[one.name])])));
      if (next && element.open) {
        navigate(next);
      } else {
        reload();
      }
      close(result ?? true);
      if (done) {
        toast(typeof done === 'function' ? done(result) : done);
      }
    } catch (e) {
      setStatus({ error: e.message });
      if (!endIfExpired(e) && !element.open) {
        toast(e.message, 'danger');
      }
    }
  }

  return h('form', { onSubmit },
    text && h('div.mb-3', {}, text),
    shown.map(field => control(field, `${element.id}-field-${field.name}`, inputs[field.name],
      input => setInputs(previous => ({ ...previous, [field.name]: input })))),
    error && notice('danger', error),
    h('div.actions', {},
      button(busy ? 'Close' : 'Cancel', () => close()),
      h(`button.btn.btn-${danger ? 'danger' : 'primary'}`,
        { 'aria-disabled': busy, class: busy && 'disabled' }, submit)));
}

/** Deletes something of a kind, such as 'pool', after the user has typed its name. Takes formDialog's options, too. */
export function deleteDialog({ kind, name, text = 'This cannot be undone.', fields = [], run, ...more }) {
  const typable = name.replace(/\p{Cc}/gu, '').trim();
  return formDialog({
    title: `Delete ${kind}`,
    text: [h('p.subject', {}, name), text],
    fields: [{ name: 'confirmation', label: 'Type the name to confirm' }, ...fields],
    submit: 'Delete',
    danger: true,
    done: `Deleted ${kind} ${name}.`,
    run: ({ confirmation, ...values }) => {
      if (confirmation !== name && confirmation.trim() !== typable) {
        throw new Error('The name does not match.');
      }
      return run(values);
    },
    ...more,
  });
}
