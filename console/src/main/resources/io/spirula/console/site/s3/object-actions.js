// The actions on an object { bucket, key, versionId }, in the form that tables take.
import { request } from '../api.js';
import { deleteDialog, formDialog, showDialog } from '../ui/dialog.js';
import { dateTime } from '../ui/format.js';
import { h } from '../ui/view.js';
import { queryOf, s3, s3Url } from './gateway.js';
import { deleteAll } from './operations.js';
import { Copyable, nameOf } from './parts.js';

export const DELETION = {
  text: 'This cannot be undone, unless the bucket keeps versions.',
  fields: [{ name: 'withVersions', label: 'Delete all versions, too', type: 'checkbox' }],
};

export const download = ({ bucket, key, versionId }) => ({
  label: 'Download',
  icon: 'download',
  async run() {
    const target = { bucket, key, query: { versionId } };
    await s3('HEAD', target); // The browser would not tell why a download fails.
    Object.assign(document.createElement('a'), { href: s3Url(target), download: '' }).click();
  },
});

export const share = ({ bucket, key, versionId }) => ({
  label: 'Share',
  icon: 'link-45deg',
  async run() {
    const options = [[600, '10 minutes'], [3600, '1 hour'], [86_400, '1 day'], [604_800, '7 days']];
    const shared = await formDialog({
      title: 'Share by link',
      text: [h('p.subject', {}, key), 'Anybody who has the link can download the object.'],
      fields: [{ name: 'seconds', label: 'Valid for', options, value: 86_400 }],
      submit: 'Create link',
      async run({ seconds }) {
        await s3('HEAD', { bucket, key, query: { versionId } }); // A link has only the rights of its creator.
        return request('POST', `api/rgw/share?${queryOf({ bucket, key, version_id: versionId, seconds })}`);
      },
    });
    return shared && showDialog({
      title: 'Share by link',
      content: [h(Copyable, { label: 'Link', text: shared.url }), `It is valid until ${dateTime(shared.expires)}.`],
    });
  },
});

export const remove = ({ bucket, key }, next) => ({
  label: 'Delete',
  icon: 'trash',
  run: () => deleteDialog({
    ...DELETION,
    kind: 'object',
    name: nameOf(key),
    next,
    run: ({ withVersions }) => (withVersions ? deleteAll({ bucket, key }, true) : s3('DELETE', { bucket, key })),
  }),
});
