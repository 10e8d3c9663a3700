import { get } from '../api.js';
import { withQuery } from '../router.js';
import { may } from '../session.js';
import { formDialog } from '../ui/dialog.js';
import { bytes, count } from '../ui/format.js';
import { queryPager, table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, card, heading, link, tabs } from '../ui/widgets.js';
import { command } from './command.js';

const TITLE = 'Placement groups';
const PAGE_SIZE = 50;
const NO_OSD = 0x7fffffff;
const FILTERS = { All: '', 'Not clean': '!clean', 'Not active': '!active', Inconsistent: 'inconsistent' };

function stateBadge(state, prefix = '') {
  const words = state.split('+');
  const isBad = !words.includes('active') || /inconsistent|stale|unfound/.test(state);
  return badge((isBad && 'danger') || (words.includes('clean') ? 'success' : 'warning'), prefix + words.join(', '));
}

/** Shows the number of PGs in each state. */
export const stateCounts = states =>
  h('div.actions', {}, Object.entries(states).map(([state, number]) => stateBadge(state, `${count(number)} `)));

const osdList = osds => osds.map(osd => (osd === NO_OSD ? 'none' : osd)).join(', ');

export const pgs = {
  path: '/pgs', title: TITLE, group: 'Cluster', icon: 'grid-3x3-gap', scope: 'osd',
  load: ({ query }) => Promise.all(
    [get('api/health/minimal'), get(`api/pg?${new URLSearchParams([...query, ['limit', PAGE_SIZE]])}`)]),
  view: ({ data: [status, page], query }) => [
    heading(TITLE),
    card('States in the cluster', stateCounts(status.pg_info.statuses)),
    tabs(Object.entries(FILTERS).map(([label, state]) =>
      [label, withQuery({ state, offset: '' }), state === (query.get('state') ?? '')])),
    table({
      title: ['PGs', query.has('pool') && `of pool ${query.get('pool')}`,
        query.has('osd') && `on osd.${query.get('osd')}`].filter(Boolean).join(' '),
      rows: page.pgs,
      empty: 'No PG is in this state.',
      filter: page.total <= PAGE_SIZE,
      sort: page.total <= PAGE_SIZE,
      columns: [
        { title: 'PG', value: one => one.pgid, cell: one => link(`#/pgs/${one.pgid}`, one.pgid) },
        { title: 'State', value: one => one.state, cell: one => stateBadge(one.state), wrap: true },
        { title: 'Up OSDs', value: one => osdList(one.up), minor: true },
        { title: 'Acting OSDs', value: one => osdList(one.acting) },
        { title: 'Objects', value: one => one.objects, format: count, numeric: true, minor: true },
        { title: 'Size', value: one => one.bytes, format: bytes, numeric: true, minor: true },
      ],
      footer: queryPager(query, PAGE_SIZE, page.total),
    }),
  ],
};

const order = (label, verb, pgid) => button(label, () => formDialog(
  { title: `${label} PG ${pgid}`, submit: label, run: () => command(`pg ${verb}`, { pgid }), done: 'Asked the OSD.' }));

export const pg = {
  path: '/pgs/:pgid', title: 'PG', scope: 'osd',
  load: ({ params: { pgid } }) => command('pg explain', { pgid, format: 'plain' }),
  view: ({ data, params: { pgid } }) => [
    heading(`PG ${pgid}`, {
      trail: [[TITLE, '#/pgs']],
      actions: may('osd', 'update')
        && [order('Scrub', 'scrub', pgid), order('Deep scrub', 'deep-scrub', pgid), order('Repair', 'repair', pgid)],
    }),
    card('Explanation', data.trim().split('\n').map(line => h('p.text-break.mb-2', {}, line))),
  ],
};
