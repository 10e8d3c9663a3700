import { navigate, withQuery } from '../router.js';
import { count } from './format.js';
import { h, useState } from './view.js';
import { button, icon } from './widgets.js';

const COLLATOR = new Intl.Collator('en', { numeric: true });
const compare = (a, b) =>
  (typeof a === 'number' && typeof b === 'number' ? a - b : COLLATOR.compare(a ?? '', b ?? ''));

/**
 * Returns a table that the user can sort, filter and page through.
 *
 * @param options an object with these fields:
 *   title, rows;
 *   columns: objects with title; value(row), by which to sort and filter; format(value) or cell(row, isRearranged);
 *     numeric; wrap, for long texts; minor, to hide it on a phone;
 *   name(row): by default the value of the first column; rowKey(row), if names are not unique;
 *   actions(row): objects with label, icon and run();
 *   collapsed(row): whether to hide a row of a tree, unless the user filters or sorts;
 *   empty: the text for no rows; tools, footer: more content; pageSize;
 *   filter, sort: false to turn them off, as for rows that the server pages.
 */
export const table = options => h(Table, { key: options.title, ...options });

function Table({ title, rows, name, actions, empty, tools, footer, collapsed, ...more }) {
  const { pageSize = 50, filter = true, sort = true } = more;
  const columns = more.columns.filter(Boolean);
  const [text, setText] = useState('');
  const [order, setOrder] = useState(null);
  const [wanted, setOffset] = useState(0);
  const matching = text || order ? arrange(rows, columns, text, order) : rows.filter(row => !collapsed?.(row));
  const offset = wanted < matching.length ? wanted : 0;
  const nameOf = name ?? columns[0].value;

  function header(column, index) {
    const sign = order?.index === index ? order.sign : 0;
    const onClick = () => {
      setOrder(sign < 0 ? null : { index, sign: sign ? -1 : 1 });
      setOffset(0);
    };
    return h('th', { scope: 'col', class: classes(column), 'aria-sort': ['descending', null, 'ascending'][sign + 1] },
      sort && column.value
        ? h('button', { type: 'button', onClick }, column.title,
          sign !== 0 && icon(sign > 0 ? 'arrow-up' : 'arrow-down'))
        : column.title);
  }

  const line = row => h('tr', { key: (more.rowKey ?? nameOf)(row) },
    columns.map(column => h('td', { class: classes(column) },
      column.cell ? column.cell(row, Boolean(text || order)) : formatted(column, row))),
    actions && h('td.row-actions', {}, (actions(row) || []).filter(Boolean).map(action =>
      button(action.label, action.run,
        { icon: action.icon, kind: action.icon ? 'icon' : 'plain', name: `${action.label} ${nameOf(row)}` }))));
  const onInput = event => {
    setText(event.target.value);
    setOffset(0);
  };
  return h('section.card', {},
    h('div.card-header', {}, h('h2', {}, title), h('div.actions', {},
      filter && rows.length > 0 && h('input.form-control',
        { type: 'search', placeholder: 'Filter', 'aria-label': `Filter ${title}`, value: text, onInput }),
      tools)),
    matching.length === 0
      ? h('p.empty', {}, rows.length === 0 ? empty ?? 'There is nothing here yet.' : 'Nothing matches the filter.')
      : h('div.table-responsive', { tabindex: 0, role: 'group', 'aria-label': `Table of ${title}` },
        h('table.table.table-hover', {},
          h('thead', {}, h('tr', {}, columns.map(header),
            actions && h('th', { scope: 'col' }, h('span.visually-hidden', {}, 'Actions')))),
          h('tbody', {}, matching.slice(offset, offset + pageSize).map(line)))),
    matching.length > pageSize && h('div.card-footer', {}, pager(offset, pageSize, matching.length, setOffset)),
    footer && h('div.card-footer', {}, footer));
}

/** Returns the buttons that page through rows. They call move with the new offset. */
export const pager = (offset, pageSize, total, move) => [
  h('span.me-auto', {}, `${count(offset + 1)}–${count(Math.min(total, offset + pageSize))} of ${count(total)}`),
  button('Previous', () => move(Math.max(0, offset - pageSize)), { disabled: offset === 0 }),
  button('Next', () => move(offset + pageSize), { disabled: offset + pageSize >= total }),
];

/** Returns a pager that keeps its offset in the address, for rows that the server pages. False if all rows fit. */
export function queryPager(query, pageSize, total) {
  const offset = Number(query.get('offset'));
  return (total > pageSize || offset > 0) && pager(offset, pageSize, total, to => navigate(withQuery({ offset: to })));
}

const classes = column => ['numeric', 'wrap', 'minor'].filter(name => column[name]).join(' ');

function formatted(column, row) {
  const value = column.value?.(row) ?? '';
  return column.format && value !== '' ? column.format(value) : value;
}

function arrange(rows, columns, text, order) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const matching = words.length === 0 ? rows : rows.filter(row => {
    const all = columns.map(column => formatted(column, row)).join(' ').toLowerCase();
    return words.every(word => all.includes(word));
  });
  const value = columns[order?.index]?.value;
  return value ? matching.toSorted((a, b) => order.sign * compare(value(a), value(b))) : matching;
}
