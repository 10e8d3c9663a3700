import { exactBytes, parseBytes } from './format.js';
import { h } from './view.js';

const choices = field => field.options.map(option => (Array.isArray(option) ? option : [option, option]));

/** Returns what a field's control holds when its form opens. */
export function initialInput({ type, value, ...field }) {
  if (type === 'checkbox') {
    return Boolean(value);
  }
  if (type === 'size' && typeof value === 'number') {
    return exactBytes(value);
  }
  return `${value ?? (field.options && choices(field)[0]?.[0]) ?? ''}`;
}

/** Converts the input of a field to its value. A number or a size that is left empty is undefined. */
export function parseInput({ type }, input) {
  const parse = { number: Number, size: parseBytes }[type];
  if (!parse) {
    return input;
  }
  return input === '' ? undefined : parse(input);
}

/**
 * Returns a labeled control.
 *
 * @param field name; label; type ('size', 'textarea' or a type of <input>); options (values or [value, label]); value;
 *   help; when(inputs), which decides whether the form has the field; and attributes such as required, min or rows
 */
export function control(field, id, input, setInput) {
  const { label, type = 'text', options, help, when, value, ...attributes } = field;
  const common = { id, 'aria-describedby': help ? `${id}-help` : null, autocomplete: 'off', ...attributes };
  const hint = help && h('div.form-text', { id: `${id}-help` }, help);
  if (type === 'checkbox') {
    return h('div.form-check.mb-3', { key: id },
      h('input.form-check-input', { ...common, type, checked: input, onChange: e => setInput(e.target.checked) }),
      h('label.form-check-label', { for: id }, label), hint);
  }
  const props = { ...common, value: input, spellcheck: false, onInput: event => setInput(event.target.value) };
  let element;
  if (options) {
    element = h('select.form-select', props, choices(field).map(([key, text]) => h('option', { value: key }, text)));
  } else if (type === 'textarea') {
    element = h('textarea.form-control.font-monospace', { rows: 12, ...props });
  } else {
    element = h('input.form-control', { ...props, autocapitalize: 'none', type: type === 'size' ? 'text' : type });
  }
  return h('div.mb-3', { key: id }, h('label.form-label', { for: id }, label), element, hint);
}
