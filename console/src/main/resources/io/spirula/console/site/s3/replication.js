// The replication of buckets to targets on other S3 servers.
import { may } from '../session.js';
import { bytes, count, duration, plural } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, card, facts, figures, heading, link, notice } from '../ui/widgets.js';
import { admin, onStatus, s3, scopeOf } from './gateway.js';
import { bucketTabs, folderAddress, objectAddress, trailOf } from './parts.js';

const COLORS = { stopped: 'danger', failing: 'danger', behind: 'warning', comparing: 'info', current: 'success' };

const state = status => badge(COLORS[status.state] ?? 'secondary', status.state);
const tabLink = ({ bucket }) => link(`${folderAddress(bucket.replace('/', ':'))}/replication`, bucket);

/** Returns { count, buckets } for users who may see all buckets. */
export const loadReplicated = async () =>
  may(scopeOf('buckets')) && admin('GET', 'replication').catch(onStatus({ 403: false }));

/** Returns a warning if the replication of some buckets does not work. */
export function troubleNotice(replicated) {
  const troubled = (replicated?.buckets ?? []).filter(status => COLORS[status.state] === 'danger');
  return troubled.length > 0 && notice('warning',
    `The replication of ${plural(troubled.length, 'bucket')} is stopped or failing: `,
    troubled.slice(0, 5).map((status, i) => [i > 0 && ', ', tabLink(status)]), troubled.length > 5 ? ', …' : '.');
}

export const replicatedTable = ({ count: total, buckets }) => table({
  title: 'Buckets that are replicated to other servers',
  rows: buckets,
  name: row => row.bucket,
  columns: [
    { title: 'Bucket', value: row => row.bucket, cell: tabLink, wrap: true },
    { title: 'Target', value: row => `${row.target}/${row.target_bucket}`, minor: true },
    { title: 'State', value: row => row.state, cell: state },
    { title: 'Behind by', value: row => row.behind_seconds, format: duration, numeric: true },
    { title: 'Changes to send', value: row => row.pending_changes, format: count, numeric: true, minor: true },
    { title: 'Data to send', value: row => row.pending_bytes, format: bytes, numeric: true, minor: true },
    { title: 'Problem', value: row => row.problem || row.failures[0]?.reason, wrap: true, minor: true },
  ],
  empty: 'No bucket is replicated to another S3 server.',
  footer: total > buckets.length && `These are the most urgent of ${plural(total, 'bucket')}.`,
});

async function load({ params: { bucket } }) {
  try {
    return { status: JSON.parse((await s3('GET', { bucket, query: { replicationStatus: '' } })).text) };
  } catch (error) {
    if (error.code === 'NoSuchBucket') {
      throw error;
    }
    return {
      absence: onStatus({
        400: error.message,
        403: 'You may not read this setting.',
        404: ['The bucket is not replicated. An administrator starts that with ',
          h('code', {}, 'radosgw-admin bucket replication enable'), '.'],
      })(error),
    };
  }
}

const details = (bucket, status) => [
  status.problem && notice('warning', `Nothing can be sent: ${status.problem}`),
  figures([
    ['Behind by', duration(status.behind_seconds)],
    ['Changes to send', count(status.pending_changes)],
    ['Data to send', bytes(status.pending_bytes)],
    ['Failed changes', count(status.failed_changes)],
  ]),
  card('Replication', facts([
    ['State', state(status)],
    ['Target', status.target],
    ['Bucket at the target', status.target_bucket],
  ])),
  status.failed_changes > 0 && table({
    title: 'First objects that have failed',
    rows: status.failures,
    name: row => `${row.key} ${row.reason}`,
    columns: [
      { title: 'Key', cell: ({ key }) => link(objectAddress({ bucket, key }), key), wrap: true },
      { title: 'Reason', value: row => row.reason, wrap: true },
    ],
    filter: false,
    sort: false,
    empty: 'Only users who may list the whole bucket see the keys.',
  }),
];

export const replicationPage = {
  path: '/buckets/:bucket/replication',
  title: 'Replication',
  periodMs: 5000,
  load,
  view: ({ data: { status, absence }, params: { bucket } }) => [
    heading(bucket, { trail: trailOf(bucket, '') }),
    bucketTabs(bucket, 'Replication'),
    status ? details(bucket, status) : card('Replication', absence),
  ],
};
