// Small parts of pages. A kind is one of Bootstrap's colors: 'success', 'warning', 'danger', 'info' or 'secondary'.
import { percent } from './format.js';
import { attempt } from './toast.js';
import { h, useRef, useState } from './view.js';

/** Returns a decorative icon by its name in Bootstrap Icons. */
export const icon = name => h(`i.bi.bi-${name}`, { 'aria-hidden': true });
export const link = (href, ...content) => h('a', { href }, ...content);
export const badge = (kind, text) => h(`span.badge.bg-${kind}-subtle.text-${kind}-emphasis`, {}, text);
export const notice = (kind, ...content) =>
  h(`div.alert.alert-${kind}`, { role: kind === 'danger' ? 'alert' : null }, ...content);
export const spinner = () => h('p.empty', { role: 'status' }, 'Loading…');

/**
 * Returns a button. An error of its action appears as a toast.
 *
 * @param {string} label
 * @param {() => unknown} action
 * @param {{ icon?: string, kind?: string, name?: string, disabled?: boolean }} options the kind is 'primary', 'danger',
 *   'plain', or 'icon' for no text; the name is for screen readers
 */
export function button(label, action, { icon: symbol, kind = 'plain', name, disabled } = {}) {
  return h(`button.btn.btn-${kind}`, {
    type: 'button',
    title: kind === 'icon' ? label : null,
    'aria-label': name ?? label,
    'aria-disabled': disabled || null, // A button with the attribute disabled would lose the focus.
    class: disabled && 'disabled',
    onClick: () => disabled || attempt(action),
  }, symbol && icon(symbol), kind !== 'icon' && label);
}

/**
 * Returns the title of a page.
 *
 * @param {unknown} title
 * @param {{ trail?: string[][], note?: unknown, actions?: unknown }} options the trail has [label, href] for each page
 *   above this one
 */
export function heading(title, { trail = [], note, actions } = {}) {
  return h('div.heading', {},
    h('div', {},
      trail.length > 0 && h('nav', { 'aria-label': 'Breadcrumb' },
        h('ol.breadcrumb.mb-1', {}, trail.map(([label, href]) => h('li.breadcrumb-item', {}, link(href, label))))),
      h('h1', {}, title),
      note && h('p.text-body-secondary.mb-0', {}, note)),
    h('div.actions', {}, actions));
}

export const card = (title, content, actions) => h('section.card', {},
  h('div.card-header', {}, h('h2', {}, title), h('div.actions', {}, actions)),
  h('div.card-body', {}, content));

/** Returns a name that a line may break only after its punctuation. */
export const wordsOf = name => h('span.words', {}, name.split(/(?<=[._/-])/).map(part => [part, h('wbr')]));

/** Returns a line for a shell with a button that copies it. The host on which to run it is optional. */
export const commandLine = (text, host) => h(CommandLine, { key: text, text, host });

function CommandLine({ text, host }) {
  const line = useRef();
  const [copied, setCopied] = useState(false);
  const copy = () => { // Only pages with TLS have navigator.clipboard.
    getSelection().selectAllChildren(line.current);
    setCopied(document.execCommand('copy'));
  };
  return h('div.command', {}, host && h('span.host', {}, `on ${host}`), h('code', { ref: line }, text),
    button(copied ? 'Copied' : 'Copy', copy, { icon: copied ? 'check-lg' : 'clipboard', kind: 'icon' }));
}

/** Puts cards side by side where the screen is wide enough. */
export const columns = (...cards) => h('div.columns', {}, ...cards);

/** Returns a list of [label, value]. False entries are left out. */
export const facts = entries =>
  h('dl.facts', {}, entries.filter(Boolean).map(([label, value]) => [h('dt', {}, label), h('dd', {}, value)]));

/** Returns a row of large figures, each [label, value, note]. */
export const figures = entries => h('dl.figures', {}, entries.filter(Boolean).map(([label, value, note]) =>
  h('div.card', {}, h('dt', {}, label), h('dd.value', {}, value), note && h('dd.note', {}, note))));

/** Returns links between the parts of a page, each [label, href, isCurrent]. */
export const tabs = entries => h('nav.nav.nav-underline.mb-3', { 'aria-label': 'Sections' },
  entries.filter(Boolean).map(([label, href, current]) =>
    h('a.nav-link', { href, class: current && 'active', 'aria-current': current ? 'page' : null }, label)));

/** Returns a progress bar for a fraction from 0 to 1. */
export const progress = (fraction, label, kind = 'primary') =>
  h('div.progress', { role: 'progressbar', 'aria-label': label, 'aria-valuenow': Math.round(100 * fraction) },
    h(`div.progress-bar.bg-${kind}`, { style: { width: `${100 * fraction}%` } }));

/** Returns a bar with the percentage of a capacity that is used. */
export function fill(fraction, label) {
  const kind = (fraction >= 0.95 && 'danger') || (fraction >= 0.85 && 'warning') || 'primary';
  return h('div.fill', {}, progress(fraction, label, kind), h('span', {}, percent(fraction)));
}

/** Returns a list outside of a form that calls pick(value). An option is a value or [value, label]. */
export const picker = (label, options, value, pick) =>
  h('select.form-select', { 'aria-label': label, value, onChange: event => pick(event.target.value) },
    options.map(option => [option].flat()).map(([key, text = key]) => h('option', { value: key }, text)));
