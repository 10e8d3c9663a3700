import { get } from './api.js';
import { el, table } from './dom.js';
import { bytes, count } from './format.js';

const PAGE = 100;

/** Shows how many placement groups are in each state, and those that are not clean. */
export async function groups(query, refresh) {
  const offset = Number(query.get('offset') ?? 0);
  const [health, unclean] = await Promise.all([get('api/health/minimal'), get(`api/pg?state=!clean&limit=${PAGE}&offset=${offset}`)]);
  const states = Object.entries(health.pg_info.statuses).map(([state, number]) => [state, count(number)]);
  const rows = unclean.pgs.map(pg => [
    pg.pgid, { content: pg.state.replaceAll('+', ', '), class: 'wide' }, pg.up.join(', '), pg.acting.join(', '), count(pg.objects), bytes(pg.bytes)]);
  const move = (label, to, enabled) => el('button', { class: 'quiet', disabled: !enabled, onclick: () => refresh({ offset: to }) }, label);
  return [
    el('h1', {}, 'Placement groups'),
    table('Placement groups by state', ['State', '#Placement groups'], states),
    el('h2', { class: 'row' }, unclean.total === 0 ? 'All placement groups are clean' : `${count(unclean.total)} are not clean`),
    unclean.total === 0 ? null : table('Placement groups that are not clean', ['Name', 'State', 'OSDs', 'Acting OSDs', '#Objects', '#Size'], rows),
    unclean.total <= PAGE ? null : el('p', { class: 'row' },
      move('Previous', Math.max(0, offset - PAGE), offset > 0), move('Next', offset + PAGE, offset + PAGE < unclean.total)),
  ];
}
