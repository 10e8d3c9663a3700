import { get } from './api.js';
import { el, table } from './dom.js';
import { bytes, count, operations, plural } from './format.js';

/** Shows each file system with its metadata servers and its pools. */
export async function files() {
  const { filesystems, standbys } = await get('api/cephfs/status');
  const none = el('p', {}, 'There is no file system. ', el('code', {}, 'ceph fs volume create NAME'), ' creates one.');
  return [
    el('h1', {}, 'File systems'),
    ...(filesystems.length === 0 ? [none] : filesystems.flatMap(one)),
    el('p', {}, `Standby metadata servers: ${standbys.join(', ') || 'none'}`),
  ];
}

function one({ clients: [{ fs, clients }], mdsmap = [], pools }) {
  const ranks = mdsmap.filter(daemon => 'rank' in daemon).map(daemon => [
    `${daemon.rank}`,
    el('span', { class: style(daemon.state) }, daemon.state),
    daemon.name ?? '',
    daemon.state === 'active' ? operations(daemon.rate) : '',
    'inos' in daemon ? count(daemon.inos) : '',
    'caps' in daemon ? count(daemon.caps) : '',
  ]);
  const space = pools.map(pool => [pool.name, pool.type, bytes(pool.used), bytes(pool.avail)]);
  return [
    el('h2', {}, `${fs}: ${plural(clients, 'client')}`),
    ranks.length === 0
      ? el('p', {}, el('span', { class: 'error' }, 'No metadata server runs this file system.'))
      : table(`Ranks of ${fs}`, ['Rank', 'State', 'Daemon', '#Requests', '#Cached inodes', '#Capabilities'], ranks),
    table(`Pools of ${fs}`, ['Pool', 'Holds', '#Used', '#Free'], space),
  ];
}

function style(state) {
  if (state === 'failed') {
    return 'error';
  }
  return state === 'active' || state === 'standby-replay' ? 'ok' : 'warn';
}
