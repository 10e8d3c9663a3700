// One object, with its preview and its versions.
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, count, dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, card, columns, facts, heading, link, notice } from '../ui/widgets.js';
import { mayChange, onStatus, s3 } from './gateway.js';
import { download, remove, share } from './object-actions.js';
import { list, restore } from './operations.js';
import { folderAddress, folderOf, nameOf, objectAddress, pageButtons, trailOf } from './parts.js';
import { Preview } from './preview.js';
import { Tasks, enqueue } from './tasks.js';

const PAGE_SIZE = 50;
const MISSING = { problem: 'This object is deleted, or does not exist.' };
const LABELS = {
  'x-object-content-type': 'Type',
  'x-object-content-encoding': 'Encoding',
  etag: 'ETag',
  'x-amz-version-id': 'Version',
  'x-amz-storage-class': 'Storage class',
  'x-amz-server-side-encryption': 'Encryption',
  'x-amz-replication-status': 'Replication',
  'x-amz-expiration': 'Expiration',
  'x-amz-object-lock-mode': 'Retention',
  'x-amz-object-lock-retain-until-date': 'Retained until',
  'x-amz-object-lock-legal-hold': 'Legal hold',
};

async function load({ params: { bucket }, query }) {
  const [key, versionId, after] = ['key', 'version', 'after'].map(name => query.get(name));
  if (!key) {
    throw new Error('The address names no object.');
  }
  const from = after && { 'key-marker': key, 'version-id-marker': after };
  const [head, page] = await Promise.all([
    s3('HEAD', { bucket, key, query: { versionId } }).catch(onStatus({
      400: { problem: "The gateway refuses to show this object. It may be encrypted with a client's key." },
      403: { problem: 'You may not read this object.' },
      404: MISSING,
      405: MISSING,
    })),
    list(bucket, true, { prefix: key, 'max-keys': PAGE_SIZE, ...from }).catch(onStatus({ 403: null })),
  ]);
  const versions = page?.entries.filter(entry => entry.key === key);
  const next = page?.next['key-marker'] === key && page.next['version-id-marker'];
  return { object: { bucket, key, versionId }, ...head, versions, next };
}

const restoreVersion = (object, version) => formDialog({
  title: 'Restore version',
  text: `A copy of the version of ${dateTime(version.modified)} becomes the current one. `
    + 'All other versions stay, unless versioning is suspended: then the copy replaces the version "null".',
  submit: 'Restore',
  run: () => enqueue([
    { title: `Restore ${nameOf(object.key)}`, size: version.size, run: task => restore(object, version, task) },
  ]),
});

const deleteVersion = (object, { versionId, isMarker, modified }) => deleteDialog({
  kind: isMarker ? 'a delete marker of' : 'a version of',
  title: isMarker ? 'Delete marker' : 'Delete version',
  name: nameOf(object.key),
  text: isMarker
    ? 'If the marker is the latest version, the version before it becomes the current one.'
    : `The version of ${dateTime(modified)} cannot be restored afterwards.`,
  run: () => s3('DELETE', { ...object, query: { versionId } }),
});

function versionTable({ object: { bucket, key }, versions, next }, isFirstPage) {
  const object = { bucket, key };
  const time = row => [
    row.isMarker
      ? dateTime(row.modified)
      : link(objectAddress(object, { version: row.versionId }), dateTime(row.modified)),
    ' ',
    row.isMarker ? badge('warning', 'delete marker') : row.isLatest && badge('success', 'current'),
  ];
  return table({
    title: 'Versions',
    rows: versions ?? [],
    name: row => `version ${row.versionId}`,
    columns: [
      { title: 'Modified', cell: time, wrap: true },
      { title: 'Version', cell: row => h('code', {}, row.versionId), minor: true },
      { title: 'Size', value: row => row.size, format: bytes, numeric: true },
    ],
    actions: mayChange() && (row => [
      !row.isMarker && !row.isLatest
        && { label: 'Restore', icon: 'arrow-counterclockwise', run: () => restoreVersion(object, row) },
      !row.isMarker && download({ bucket, ...row }),
      { label: 'Delete', icon: 'trash', run: () => deleteVersion(object, row) },
    ]),
    pageSize: PAGE_SIZE,
    filter: false,
    sort: false,
    empty: versions ? 'There are no versions.' : 'You may not list the versions.',
    footer: pageButtons(!isFirstPage && objectAddress(object), next && objectAddress(object, { after: next })),
  });
}

function details(headers) {
  const size = Number(headers['content-length']);
  // A header has one character for each byte.
  const utf8 = value => new TextDecoder().decode(Uint8Array.from(value, character => character.charCodeAt(0)));
  return card('Details', facts([
    ['Size', size < 1024 ? bytes(size) : `${bytes(size)} (${count(size)} bytes)`],
    ['Modified', dateTime(headers['last-modified'])],
    ...Object.entries(LABELS).map(([name, label]) => headers[name] && [label, headers[name]]),
    ...Object.entries(headers).map(([name, value]) => name.startsWith('x-amz-meta-') && [name, utf8(value)]),
  ]));
}

function view({ data, query }) {
  const { object, headers, problem } = data;
  const parent = folderAddress(object.bucket, folderOf(object.key));
  const actions = [!object.versionId && remove(object, parent), share(object), download(object)].filter(Boolean);
  return [
    heading(nameOf(object.key), {
      trail: trailOf(object.bucket, object.key),
      note: object.versionId && `Version ${object.versionId}`,
      actions: headers && mayChange() && actions.map(({ label, icon, run }) =>
        button(label, run, { icon, kind: label === 'Download' ? 'primary' : 'plain' })),
    }),
    h(Tasks),
    problem ? notice('warning', problem) : columns(
      card('Preview', mayChange()
        ? h(Preview, { key: `${query} ${headers.etag}`, object, headers })
        : h('p.empty', {}, 'A read-only role does not see the contents of objects.')),
      details(headers)),
    versionTable(data, !query.has('after')),
  ];
}

export const objectPage = { path: '/buckets/:bucket/object', title: 'Object', load, view };
