// A bucket's lifecycle rules and CORS rules. A form changes only the elements that it shows, and keeps all others.
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, plural } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, heading } from '../ui/widgets.js';
import { mayChange, onStatus, s3 } from './gateway.js';
import { bucketTabs, trailOf } from './parts.js';
import { all, fromXml } from './xml.js';

const MINIMUM_SIZE = 'x-amz-transition-default-minimum-object-size';
const METHODS = 'Some of GET, HEAD, PUT, POST and DELETE.';

const lines = texts => texts.filter(Boolean).map(text => h('div', {}, text));
const after = days => `after ${plural(Number(days), 'day')}`;
const due = action => (action.Date ? `on ${action.Date.slice(0, 10)}` : after(action.Days ?? action.NoncurrentDays));
const conditionsOf = rule => ({ Prefix: rule.Prefix, ...rule.Filter, ...rule.Filter?.And, And: undefined });

/** Returns an element with changed children, or undefined if none is left. */
function changed(element, children) {
  const result = { ...element, ...children };
  return Object.values(result).some(value => value !== undefined) ? result : undefined;
}

function describeFilter(rule) {
  const { Prefix, Tag, ObjectSizeGreaterThan: above, ObjectSizeLessThan: below } = conditionsOf(rule);
  return lines([
    Prefix ? `prefix ${Prefix}` : 'any key',
    ...all(Tag).map(tag => `tag ${tag.Key}=${tag.Value}`),
    above && `larger than ${bytes(above)}`,
    below && `smaller than ${bytes(below)}`,
  ]);
}

const describeActions = ({ Expiration: current, NoncurrentVersionExpiration: older, ...rule }) => lines([
  ...all(rule.Transition).map(move => `Move to ${move.StorageClass} ${due(move)}`),
  (current?.Days ?? current?.Date) && `Expire ${due(current)}`,
  current?.ExpiredObjectDeleteMarker === 'true' && 'Remove delete markers without versions',
  ...all(rule.NoncurrentVersionTransition).map(move => `Move older versions to ${move.StorageClass} ${due(move)}`),
  older && `Delete older versions ${due(older)}`,
  older?.NewerNoncurrentVersions && `Keep ${plural(Number(older.NewerNoncurrentVersions), 'older version')}`,
  ...all(rule.AbortIncompleteMultipartUpload).map(abort => `Abort uploads ${after(abort.DaysAfterInitiation)}`),
]);

function withPrefix(rule, prefix) {
  const conditions = { ...conditionsOf(rule), Prefix: prefix || undefined };
  const Filter = Object.values(conditions).flatMap(all).length > 1 ? { And: conditions } : conditions;
  return rule.Status && prefix === (conditionsOf(rule).Prefix ?? '') ? rule : { ...rule, Prefix: undefined, Filter };
}

const number = (name, label, value) => ({ name, label, value, type: 'number', min: 1 });
const state = rule => badge(rule.Status === 'Enabled' ? 'success' : 'secondary', rule.Status);

const LIFECYCLE = {
  title: 'Lifecycle',
  root: 'LifecycleConfiguration',
  element: 'Rule',
  empty: 'There are no rules, so objects stay until they are deleted.',
  columns: [
    { title: 'State', cell: state, minor: true },
    { title: 'Objects', cell: describeFilter, wrap: true, minor: true },
    { title: 'Effects', cell: describeActions, wrap: true },
  ],
  fields: ({ NoncurrentVersionExpiration: older, ...rule }) => [
    { name: 'prefix', label: 'Prefix', value: conditionsOf(rule).Prefix, help: 'An empty prefix covers all keys.' },
    number('days', 'Days until objects expire', rule.Expiration?.Days),
    number('olderDays', 'Days until older versions are deleted', older?.NoncurrentDays),
    number('olderKept', 'Older versions to keep nevertheless', older?.NewerNoncurrentVersions),
    number('uploadDays', 'Days until incomplete uploads are aborted',
      rule.AbortIncompleteMultipartUpload?.DaysAfterInitiation),
    { name: 'enabled', label: 'Enabled', type: 'checkbox', value: rule.Status !== 'Disabled' },
  ],
  apply: (rule, { prefix, days, olderDays, olderKept, uploadDays, enabled }) => ({
    ...withPrefix(rule, prefix),
    Status: enabled ? 'Enabled' : 'Disabled',
    Expiration: changed(rule.Expiration, { Days: days }),
    NoncurrentVersionExpiration:
      changed(rule.NoncurrentVersionExpiration, { NoncurrentDays: olderDays, NewerNoncurrentVersions: olderKept }),
    AbortIncompleteMultipartUpload: changed(rule.AbortIncompleteMultipartUpload, { DaysAfterInitiation: uploadDays }),
  }),
};

const joined = values => all(values).join(', ');
const split = text => text.split(',').map(word => word.trim()).filter(Boolean);

const CORS = {
  title: 'CORS',
  root: 'CORSConfiguration',
  element: 'CORSRule',
  empty: 'There are no rules. They let the scripts of other web sites use this bucket; the console needs none.',
  columns: [
    { title: 'Origins', cell: rule => lines(all(rule.AllowedOrigin)), wrap: true },
    { title: 'Methods', cell: rule => joined(rule.AllowedMethod), minor: true },
    { title: 'Request headers', cell: rule => joined(rule.AllowedHeader), wrap: true, minor: true },
  ],
  fields: rule => [
    {
      name: 'origins', label: 'Origins', value: joined(rule.AllowedOrigin), required: true,
      help: 'Such as https://example.org or *. Commas separate several values.',
    },
    { name: 'methods', label: 'Methods', value: joined(rule.AllowedMethod ?? 'GET'), help: METHODS },
    { name: 'headers', label: 'Request headers', value: joined(rule.AllowedHeader) },
    { name: 'exposed', label: 'Exposed response headers', value: joined(rule.ExposeHeader) },
    { ...number('seconds', 'Seconds for which browsers cache the rule', rule.MaxAgeSeconds), min: 0 },
  ],
  apply: (rule, { origins, methods, headers, exposed, seconds }) => ({
    ...rule,
    AllowedOrigin: split(origins),
    AllowedMethod: split(methods.toUpperCase()),
    AllowedHeader: split(headers),
    ExposeHeader: split(exposed),
    MaxAgeSeconds: seconds,
  }),
};

function rulesPage({ title, root, element, empty, columns, fields, apply }) {
  const query = { [title.toLowerCase()]: '' };
  const load = ({ params: { bucket } }) => s3('GET', { bucket, query }).catch(error =>
    (error.code === 'NoSuchBucket' ? Promise.reject(error) : onStatus({ 403: { denied: true }, 404: {} })(error)));

  function view({ data, params: { bucket } }) {
    const configuration = data.text ? fromXml(data.text) : {};
    const rules = all(configuration[element]);
    const nameOf = rule => rule.ID || `rule ${rules.indexOf(rule) + 1}`;
    async function save(next) {
      if ((await load({ params: { bucket } })).text !== data.text) {
        throw new Error('Somebody has changed the rules meanwhile. Load the page again.');
      }
      const xml = { [root]: { ...configuration, [element]: next } };
      const headers = { [MINIMUM_SIZE]: data.headers?.[MINIMUM_SIZE] };
      await (next.length > 0 ? s3('PUT', { bucket, query, xml, headers }) : s3('DELETE', { bucket, query }));
    }
    const edit = (rule, index) => formDialog({
      title: `${title} rule`,
      fields: [{ name: 'id', label: 'Name', value: rule.ID }, ...fields(rule)],
      run: values => save(rules.toSpliced(index, 1, apply({ ...rule, ID: values.id || undefined }, values))),
      done: 'Saved the rule.',
    });
    const remove = rule =>
      deleteDialog({ kind: 'rule', name: nameOf(rule), run: () => save(rules.filter(other => other !== rule)) });
    const add = button('Add rule', () => edit({}, rules.length), { icon: 'plus-lg', kind: 'primary' });
    return [
      heading(bucket, { trail: trailOf(bucket, ''), actions: mayChange() && !data.denied && add }),
      bucketTabs(bucket, title),
      table({
        title: `${title} rules`,
        rows: rules,
        columns: [{ title: 'Name', value: nameOf }, ...columns],
        filter: false,
        sort: false,
        empty: data.denied ? 'You may not read these rules.' : empty,
        actions: mayChange() && (rule => [
          { label: 'Edit', icon: 'pencil', run: () => edit(rule, rules.indexOf(rule)) },
          { label: 'Delete', icon: 'trash', run: () => remove(rule) },
        ]),
      }),
    ];
  }

  return { path: `/buckets/:bucket/${title.toLowerCase()}`, title, load, view };
}

export const rulesPages = [LIFECYCLE, CORS].map(rulesPage);
