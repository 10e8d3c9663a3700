// Shows an object as an image, a sound, a video or plain text. Markup, including SVG, is shown as its source.
import { useData } from '../ui/data.js';
import { bytes } from '../ui/format.js';
import { h, useState } from '../ui/view.js';
import { notice, spinner } from '../ui/widgets.js';
import { s3, s3Url } from './gateway.js';

const TEXT_BYTES = 64 << 10;
const IMAGE_BYTES_MAX = 32 << 20;
const MEDIA_TYPES = new Map(Object.entries({
  avif: 'image/avif', bmp: 'image/bmp', gif: 'image/gif', jpeg: 'image/jpeg', jpg: 'image/jpeg', png: 'image/png',
  webp: 'image/webp', flac: 'audio/flac', m4a: 'audio/mp4', mp3: 'audio/mpeg', ogg: 'audio/ogg', wav: 'audio/wav',
  mp4: 'video/mp4', webm: 'video/webm',
}));

const none = () => h('p.empty', {}, 'This object has no preview.');

function TextPreview({ target, size }) {
  const { data, error } = useData(() => s3('GET', { ...target, headers: { Range: `bytes=0-${TEXT_BYTES - 1}` } }), []);
  if (!data) {
    return error ? notice('warning', error.message) : spinner();
  }
  return /[\0-\x08]/.test(data.text) ? none() : [
    h('pre.preview', { tabindex: 0, role: 'group', 'aria-label': 'Contents' }, data.text),
    size > TEXT_BYTES && h('p.text-body-secondary', {}, `These are the first ${bytes(TEXT_BYTES)}.`),
  ];
}

export function Preview({ object: { bucket, key, versionId }, headers }) {
  const [broken, setBroken] = useState(false);
  const size = Number(headers['content-length']);
  const type = [...MEDIA_TYPES.values()].find(known => known === headers['x-object-content-type'])
    ?? MEDIA_TYPES.get(key.split('.').pop().toLowerCase());
  const kind = type?.split('/')[0];
  if (broken || size === 0 || (kind === 'image' && size > IMAGE_BYTES_MAX)) {
    return none();
  }
  if (!type) {
    return h(TextPreview, { target: { bucket, key, query: { versionId } }, size });
  }
  // Browsers reuse the image of an address, so the address changes with the object.
  const src = s3Url({ bucket, key, query: { versionId, 'response-content-type': type, 'x-etag': headers.etag } });
  const common = { src, onError: () => setBroken(true) };
  return kind === 'image'
    ? h('img.preview', { ...common, alt: key })
    : h(`${kind}.preview`, { ...common, controls: true, preload: 'metadata', 'aria-label': key });
}
