import { get } from './api.js';
import { el, share, table } from './dom.js';
import { bytes, count, rate } from './format.js';

/** Shows the pools with their usage and throughput. */
export async function pools() {
  const all = await get('api/pool?stats=true');
  const rows = all.map(pool => [
    pool.pool_name,
    pool.type === 'erasure' ? `erasure code ${pool.erasure_code_profile}` : `${pool.size} copies`,
    pool.application_metadata.join(', '),
    count(pool.stats.objects.latest),
    bytes(pool.stats.stored.latest),
    el('span', {}, share(pool.stats.percent_used.latest, `Use of ${pool.pool_name}`)),
    rate(pool.stats.rd_bytes.rate),
    rate(pool.stats.wr_bytes.rate),
    `${pool.pg_num}`,
  ]);
  const columns = ['Name', 'Redundancy', 'Application', '#Objects', '#Stored', 'Used', '#Read', '#Written', '#Placement groups'];
  return [
    el('h1', {}, 'Pools'),
    rows.length === 0
      ? el('p', {}, 'There are no pools yet. ', el('code', {}, 'ceph osd pool create NAME'), ' creates one.')
      : table('Pools', columns, rows),
  ];
}
