import { get } from './api.js';
import { el, share, table } from './dom.js';
import { bytes, milliseconds } from './format.js';

/** Shows the CRUSH tree with the utilization and the latency of each OSD. */
export async function osds() {
  const { nodes } = await get('api/osd/tree');
  const depth = depths(nodes);
  const rows = nodes.map(node => {
    const isOsd = node.type === 'osd';
    const isUp = node.status === 'up';
    return [
      { content: isOsd ? node.name : `${node.type} ${node.name}`, class: `depth-${Math.min(depth.get(node.id) ?? 0, 4)}` },
      isOsd ? el('span', { class: isUp ? 'ok' : 'error' }, `${node.status}${node.reweight === 0 ? ', out' : ''}`) : '',
      node.device_class ?? '',
      el('span', {}, share(node.utilization / 100, `Use of ${node.name}`)),
      bytes(node.kb_avail * 1024),
      isOsd ? `${node.pgs}` : '',
      isOsd && isUp ? milliseconds(node.commit_latency_ms ?? 0) : '',
    ];
  });
  return [el('h1', {}, 'OSDs'), table('OSDs by their place', ['Name', 'State', 'Class', 'Used', '#Free', '#Placement groups', '#Commit latency'], rows)];
}

function depths(nodes) {
  const depth = new Map();
  for (const node of nodes) {
    for (const child of node.children ?? []) {
      depth.set(child, (depth.get(node.id) ?? 0) + 1);
    }
  }
  return depth;
}
