// The state of the replication to the other zones of a realm, and to other S3 servers.
import { get } from '../api.js';
import { session } from '../session.js';
import { bytes, count, dateTime, duration } from '../ui/format.js';
import { table } from '../ui/table.js';
import { badge, figures, heading, notice } from '../ui/widgets.js';
import { isConnectionFailure } from './connection.js';
import { admin } from './gateway.js';
import { loadReplicated, replicatedTable } from './replication.js';

/** Gateways report every few seconds. The rest allows for the browser's clock. */
const STALE_MS = 120_000;

const problemOf = zone => zone.problem || zone.period_problem;

function state(zone, isStale) {
  if (problemOf(zone)) {
    return badge('danger', 'failing');
  }
  if (isStale || !zone.counted_ms) {
    return badge('secondary', 'unknown');
  }
  return zone.pending_changes + zone.full_sync_buckets > 0 ? badge('warning', 'behind') : badge('success', 'caught up');
}

function view({ data: [sync, replicated] }) {
  const { realm, zone, master_zone: master, written_ms: reported, problems = [], zones = [] } = sync;
  const isStale = Date.now() - reported > STALE_MS;
  const buckets = zones.flatMap(other => other.buckets.map(bucket => ({ zone: other.name, ...bucket })));
  const changes = { title: 'Changes to send', value: row => row.pending_changes, format: count, numeric: true };
  return [
    heading('Sites', { note: realm && reported > 0 && `As reported at ${dateTime(reported)}` }),
    realm && figures([['Realm', realm], ['This zone', zone], ['Master zone', master]]),
    isStale && zones.length > 0 && notice('warning', `No gateway has reported since ${dateTime(reported)}.`),
    realm && problems.map(problem => notice('warning', problem)),
    zones.filter(other => problemOf(other) || other.delay)
      .map(other => notice('warning', `${other.name}: ${problemOf(other) || other.delay}`)),
    table({
      title: 'Other zones',
      rows: zones,
      columns: [
        { title: 'Zone', value: row => row.name },
        { title: 'State', cell: row => state(row, isStale) },
        { title: 'Behind by', value: row => row.behind_seconds, format: duration, numeric: true },
        { ...changes, minor: true },
        { title: 'Data to send', value: row => row.pending_bytes, format: bytes, numeric: true, minor: true },
        { title: 'Buckets to compare', value: row => row.full_sync_buckets, numeric: true, minor: true },
      ],
      filter: false,
      empty: `No replication to another site is known${!realm && problems.length > 0 ? `: ${problems[0]}` : ''}.`,
    }),
    buckets.length > 0 && table({
      title: 'Buckets that are behind',
      rows: buckets,
      name: row => `${row.zone} ${row.bucket}`,
      columns: [
        { title: 'Bucket', value: row => row.bucket },
        { title: 'Zone', value: row => row.zone },
        changes,
        { title: 'Oldest change', value: row => row.oldest_ms, format: dateTime, minor: true },
        { title: 'Problem', value: row => row.problem, wrap: true, minor: true },
      ],
    }),
    replicated && replicatedTable(replicated),
  ];
}

export const sitesPage = {
  path: '/sites',
  title: 'Sites',
  icon: 'globe2',
  capability: 'zone',
  periodMs: 5000,
  load: () => Promise.all([
    session.server === 'manager' ? get('api/rgw/multisite/sync_status') : admin('GET', 'sync'),
    // The manager also knows the zones if it has no connection to a gateway.
    loadReplicated().catch(error => (isConnectionFailure(error) ? false : Promise.reject(error))),
  ]),
  view,
};
