/** Creates an element. Attributes whose value is false or null are omitted; children are elements or texts. */
export function el(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/** Creates an SVG element. */
export function svg(tag, attributes = {}, ...children) {
  return filled(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.flat().filter(child => child !== null && child !== undefined));
  return element;
}

/**
 * Creates a table that scrolls on narrow screens.
 *
 * @param columns the headings; those that begin with # are for numbers
 * @param rows lists of cells: texts, elements, or objects with content and class
 */
export function table(caption, columns, rows) {
  const isNumber = columns.map(column => column.startsWith('#'));
  const head = columns.map((column, i) =>
    el('th', { scope: 'col', class: isNumber[i] ? 'number' : null }, column.replace('#', '')));
  const body = rows.map(cells => el('tr', {}, cells.map((cell, i) => {
    const style = cell?.class ?? (isNumber[i] ? 'number' : null);
    return el(i === 0 ? 'th' : 'td', { scope: i === 0 ? 'row' : null, class: style }, cell?.content ?? cell ?? '');
  })));
  return el('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': caption },
    el('table', { 'aria-label': caption }, el('thead', {}, el('tr', {}, head)), el('tbody', {}, body)));
}

/** Creates a meter for a fraction from 0 to 1, followed by its percentage. */
export function share(value, label) {
  const percent = `${(100 * value).toFixed(value < 0.1 ? 1 : 0)} %`;
  return [el('meter', { min: 0, max: 1, high: 0.85, optimum: 0, value, 'aria-label': label }, percent), ' ', percent];
}
