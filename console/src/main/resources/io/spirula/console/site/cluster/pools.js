import { get, url } from '../api.js';
import { may } from '../session.js';
import { bytes, count, operations, percent, plural, rate } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { button, card, columns, facts, figures, fill, heading, link, notice, wordsOf } from '../ui/widgets.js';
import { stateCounts } from './pgs.js';
import { changePlacement, createPool, deletePool, editPool, placementWarning } from './pool-actions.js';

export const poolLink = name => link(url`#/pools/${name}`, wordsOf(name));
const used = one => fill(one.stats.percent_used.latest, `Use of ${one.pool_name}`);
const redundancy = one =>
  (one.type === 'erasure' ? `EC ${one.erasure_code_profile}` : plural(one.size, 'copy', 'copies'));

export const pools = {
  path: '/pools', title: 'Pools', group: 'Cluster', icon: 'database', scope: 'pool',
  load: () => get('api/pool?stats=true'),
  view: ({ data }) => [
    heading('Pools',
      { actions: may('pool', 'create') && button('Create pool', createPool, { icon: 'plus-lg', kind: 'primary' }) }),
    table({
      title: 'All pools',
      rows: data,
      empty: 'There are no pools yet.',
      columns: [
        { title: 'Name', value: one => one.pool_name, cell: one => poolLink(one.pool_name), wrap: true },
        { title: 'Redundancy', value: redundancy, minor: true },
        { title: 'Application', value: one => one.application_metadata.join(', '), minor: true },
        { title: 'Stored', value: one => one.stats.stored.latest, format: bytes, numeric: true },
        { title: 'Usable', value: one => one.stats.max_avail.latest, format: bytes, numeric: true, minor: true },
        { title: 'Used', value: one => one.stats.percent_used.latest, format: percent, cell: used },
        { title: 'Read', value: one => one.stats.rd_bytes.rate, format: rate, numeric: true, minor: true },
        { title: 'Written', value: one => one.stats.wr_bytes.rate, format: rate, numeric: true, minor: true },
        { title: 'PGs', value: one => one.pg_num, numeric: true, minor: true },
      ],
    }),
  ],
};

function placement(one) {
  const setting = (label, name, text = one[name]) => [label, h('div.setting', {}, text, may('pool', 'update')
    && button('Change', () => changePlacement(one, name, label),
      { icon: 'pencil', kind: 'icon', name: `Change ${label}` }))];
  return facts([
    one.type === 'erasure' ? ['Erasure code profile', one.erasure_code_profile] : setting('Copies', 'size'),
    setting('Minimum to serve', 'min_size'),
    setting('CRUSH rule', 'crush_rule'),
    setting('Placement groups', 'pg_num', [...new Set([one.pg_num, one.pg_num_target])].join(' → ')),
    ['PG autoscaler', one.pg_autoscale_mode],
  ]);
}

export const pool = {
  path: '/pools/:name', title: 'Pool', scope: 'pool',
  load: ({ params }) => get(url`api/pool/${params.name}?stats=true`),
  view: ({ data, data: { stats, pool_name: name } }) => [
    heading(wordsOf(name), {
      trail: [['Pools', '#/pools']],
      actions: may('pool', 'update') && [
        button('Edit', () => editPool(data), { icon: 'pencil' }),
        button('Delete', () => deletePool(data), { icon: 'trash' }),
      ],
    }),
    placementWarning(data) && notice('warning', placementWarning(data)),
    figures([
      ['Stored', bytes(stats.stored.latest), plural(stats.objects.latest, 'object')],
      ['Usable space', bytes(stats.max_avail.latest), used(data)],
      ['Read', rate(stats.rd_bytes.rate), operations(stats.rd.rate)],
      ['Written', rate(stats.wr_bytes.rate), operations(stats.wr.rate)],
    ]),
    columns(card('Placement', placement(data)), card('Settings', facts([
      ['ID', data.pool],
      ['Application', data.application_metadata.join(', ') || 'none'],
      ['Quota of bytes', data.quota_max_bytes ? bytes(data.quota_max_bytes) : 'none'],
      ['Quota of objects', data.quota_max_objects ? count(data.quota_max_objects) : 'none'],
      ['Compression', data.options.compression_mode ?? 'none'],
      ['Flags', data.flags_names.replaceAll(',', ', ')],
    ]))),
    card('Placement groups', stateCounts(data.pg_status), link(`#/pgs?pool=${data.pool}`, 'List them')),
  ],
};
