import { get } from '../api.js';
import { dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { badge, heading, tabs } from '../ui/widgets.js';

const LEVELS = { '[ERR]': ['danger', 'error'], '[WRN]': ['warning', 'warning'], '[SEC]': ['warning', 'security'] };
const level = entry => LEVELS[entry.priority] ?? ['secondary', 'info'];

export const log = {
  path: '/log', title: 'Log', group: 'Administration', icon: 'journal-text', scope: 'log',
  load: () => get('api/logs/all?lines=300&debug=false'),
  view({ data, query }) {
    const isAudit = query.get('channel') === 'audit';
    return [
      heading('Log'),
      tabs([['Cluster log', '#/log', !isAudit], ['Audit log', '#/log?channel=audit', isAudit]]),
      table({
        title: 'Latest entries',
        rows: isAudit ? data.audit_log : data.clog,
        pageSize: 20,
        name: entry => `${entry.name} ${entry.stamp} ${entry.seq}`,
        columns: [
          { title: 'Time', value: entry => entry.stamp, format: dateTime },
          { title: 'Level', value: entry => level(entry)[1], cell: entry => badge(...level(entry)), minor: true },
          { title: 'Daemon', value: entry => entry.name, minor: true },
          { title: 'Message', value: entry => entry.message, wrap: true },
        ],
      }),
    ];
  },
};
