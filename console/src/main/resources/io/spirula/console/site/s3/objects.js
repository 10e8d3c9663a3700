// The objects of a folder. A page costs one request for 100 keys, however large the bucket is.
import { navigate } from '../router.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { Fragment, h } from '../ui/view.js';
import { badge, button, heading, icon, link } from '../ui/widgets.js';
import { mayChange, onStatus, queryOf, s3 } from './gateway.js';
import { DELETION, download, remove, share } from './object-actions.js';
import { deleteAll, list } from './operations.js';
import {
  bucketTabs, folderAddress, folderOf, nameOf, objectAddress, pageButtons, searchField, trailOf,
} from './parts.js';
import { Tasks, enqueue } from './tasks.js';
import { Uploads } from './uploads.js';

const PAGE_SIZE = 100;
const DENIED = { folders: [], entries: [] };

const createFolder = (bucket, parent) => formDialog({
  title: 'Create folder',
  fields: [{ name: 'name', label: 'Name', required: true }],
  submit: 'Create',
  run: ({ name }) => s3('PUT', { bucket, key: parent + name.replace(/\/?$/, '/') }),
});

const deleteFolder = (bucket, prefix) => deleteDialog({
  ...DELETION,
  kind: 'folder and all its objects',
  name: nameOf(prefix).slice(0, -1) || '/',
  done: null,
  run: ({ withVersions }) =>
    enqueue([{ title: `Delete ${prefix}`, run: task => deleteAll({ bucket, prefix }, withVersions, task) }]),
});

function actionsOf({ bucket, key, isFolder, isMarker }) {
  if (isFolder) {
    return [{ label: 'Delete', icon: 'trash', run: () => deleteFolder(bucket, key) }];
  }
  return isMarker
    ? [{ label: 'Versions of', icon: 'clock-history', run: () => navigate(objectAddress({ bucket, key })) }]
    : [download, share, remove].map(action => action({ bucket, key }));
}

function emptyText(data, isSearch) {
  if (data === DENIED) {
    return 'You may not list these objects. If your rights cover only a prefix, search for it.';
  }
  if (data.next) {
    return 'The objects continue on the next page.';
  }
  return isSearch ? 'No key has this prefix.' : `This folder is empty.${mayChange() ? ' Drop files here.' : ''}`;
}

function view({ data, params: { bucket }, query }) {
  const prefix = query.get('prefix') ?? '';
  const folder = folderOf(prefix);
  const deleted = query.get('deleted');
  const at = (start, more) => folderAddress(bucket, start, { deleted, ...more });
  const objects = data.entries.filter(entry => entry.isLatest && (entry.key !== folder || entry.size > 0));
  const cell = row => h('span.entry', {}, icon(row.isFolder ? 'folder-fill' : 'file-earmark'),
    link(row.isFolder ? at(row.key) : objectAddress(row), nameOf(row.key).trim() ? nameOf(row.key) : '(blank name)'),
    row.isMarker && badge('warning', 'deleted'));
  return [
    heading(nameOf(folder) || bucket, {
      trail: trailOf(bucket, folder),
      actions: mayChange() && [
        button('Create folder', () => createFolder(bucket, folder), { icon: 'folder-plus' }),
        h(Uploads, { bucket, folder }),
      ],
    }),
    bucketTabs(bucket, 'Objects'),
    h(Tasks),
    table({
      title: 'Objects',
      rows: [...data.folders.map(key => ({ key, isFolder: true })), ...objects].map(row => ({ bucket, ...row })),
      columns: [
        { title: 'Name', value: row => nameOf(row.key), cell, wrap: true },
        { title: 'Size', value: row => row.size, format: bytes, numeric: true },
        { title: 'Modified', value: row => row.modified, format: dateTime, minor: true },
      ],
      actions: mayChange() && actionsOf,
      pageSize: PAGE_SIZE,
      filter: false,
      sort: !data.next && !query.has('page'),
      empty: emptyText(data, prefix !== folder),
      tools: [
        h(Fragment, { key: folder },
          searchField('Search by prefix', prefix.slice(folder.length), text => navigate(at(folder + text)))),
        button(deleted ? 'Hide deleted' : 'Show deleted', () => navigate(at(prefix, { deleted: deleted ? null : 1 }))),
      ],
      footer: pageButtons(query.has('page') && at(prefix), data.next && at(prefix, { page: queryOf(data.next) })),
    }),
  ];
}

export const objectsPage = {
  path: '/buckets/:bucket',
  title: 'Objects',
  load: ({ params, query }) => list(params.bucket, Boolean(query.get('deleted')), {
    ...Object.fromEntries(new URLSearchParams(query.get('page') ?? '')),
    prefix: query.get('prefix') ?? '',
    delimiter: '/',
    'max-keys': PAGE_SIZE,
  }).catch(onStatus({ 403: DENIED })),
  view,
};
