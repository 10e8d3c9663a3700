import { get } from '../api.js';
import { dateTime, duration } from '../ui/format.js';
import { table } from '../ui/table.js';
import { badge, heading, link } from '../ui/widgets.js';
import { problemCard } from './problems.js';

const lag = seconds => (seconds === 0 ? 'in sync' : duration(seconds));

export const gateways = {
  path: '/gateways', title: 'Gateways', group: 'Cluster', icon: 'globe2', scope: 'rgw',
  load: () => Promise.all([get('api/rgw/gateways'), get('api/health/problems')]),
  view: ({ data: [rows, { problems }] }) => [
    heading('Gateways', { note: 'The S3 gateways that the cluster expects to run' }),
    table({
      title: 'All gateways',
      rows,
      empty: ['No gateway has reported yet. ', link('#/docs/use/s3-gateway', 'Read how to start one.')],
      columns: [
        { title: 'Name', value: one => one.name },
        { title: 'Host', value: one => one.host, minor: true },
        {
          title: 'State', value: one => (one.up ? 'up' : 'down'),
          cell: one => (one.up ? badge('success', 'up') : badge('danger', 'down')),
        },
        { title: 'Since', value: one => one.since, format: dateTime, minor: true },
        { title: 'Endpoints', value: one => one.endpoints.join(' '), wrap: true },
        rows.some(one => one.zone) && { title: 'Zone', value: one => one.zone, minor: true },
        rows.some(one => one.certificate_expires)
          && { title: 'Certificate ends', value: one => one.certificate_expires, format: dateTime, minor: true },
        rows.some(one => one.behind_seconds !== null)
          && { title: 'Other zones behind', value: one => one.behind_seconds, format: lag, minor: true },
      ],
    }),
    problems.filter(problem => problem.check.startsWith('RGW_')).map(problem => problemCard(problem)),
  ],
};
