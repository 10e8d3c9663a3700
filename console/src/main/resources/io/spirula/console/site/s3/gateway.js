// The requests of S3, IAM and the Admin Ops API. The console's server signs them.
import { ApiError } from '../api.js';
import { may, session } from '../session.js';
import { all, fromXml, toXml } from './xml.js';

const SILENCE_MS = 90_000;
/** The entry 256 * n + byte is the CRC of a byte that n zeros follow, so that one step can take eight bytes. */
const CRC_TABLE = Int32Array.from({ length: 8 * 256 }, (_, i) =>
  Array(8 + 8 * (i >> 8)).fill().reduce(crc => (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0), i & 255));

/** Returns the scope for a type of admin capability, such as 'users'. The manager has one scope for all of them. */
export const scopeOf = type => (session.server === 'manager' ? 'rgw' : `rgw-${type}`);
export const mayChange = type => may(type ? scopeOf(type) : 'rgw', 'update');

/** Returns a query without the values that are null or undefined. */
export const queryOf = (values = {}) =>
  `${new URLSearchParams(Object.entries(values).filter(([, value]) => value !== null && value !== undefined))}`;

export const s3Url = ({ bucket = '', key, query }) => `api/rgw/s3?${queryOf({ bucket, key, query: queryOf(query) })}`;

/** Returns the CRC-32 of a DataView as S3 writes it. Browsers offer their own digests only to pages with TLS. */
function crc32(data) {
  const table = CRC_TABLE;
  const size = data.byteLength;
  let crc = -1;
  let i = 0;
  for (; i < size % 8; i++) {
    crc = table[(crc ^ data.getUint8(i)) & 255] ^ (crc >>> 8);
  }
  for (; i < size; i += 8) {
    const a = data.getInt32(i, true) ^ crc;
    const b = data.getInt32(i + 4, true);
    crc = table[0x700 | a & 255] ^ table[0x600 | a >> 8 & 255] ^ table[0x500 | a >> 16 & 255] ^ table[0x400 | a >>> 24]
      ^ table[0x300 | b & 255] ^ table[0x200 | b >> 8 & 255] ^ table[0x100 | b >> 16 & 255] ^ table[b >>> 24];
  }
  return btoa(String.fromCharCode(...[24, 16, 8, 0].map(shift => (~crc >>> shift) & 255)));
}

/** Returns the error in a response of the proxy or the gateway. Its field code has a name such as 'NoSuchKey'. */
function errorOf(status, text) {
  const body = (text.startsWith('{') && JSON.parse(text)) || (/<Error>/.test(text) && fromXml(text)) || {};
  const { Code, Message, code = Code, detail = Message } = body.Error ?? body;
  const plain = { 403: 'Access is denied.', 404: 'It does not exist.' }[status] ?? `The answer has status ${status}.`;
  return Object.assign(new ApiError(status, detail || code || plain), { code });
}

/** Sends a request, and returns { text, headers }. Unlike fetch, XMLHttpRequest tells the progress of an upload. */
function send(method, address, { headers = {}, body, signal, onProgress } = {}) {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    let deadline;
    const alive = () => {
      clearTimeout(deadline);
      deadline = setTimeout(abort, SILENCE_MS);
    };
    request.open(method, address);
    Object.entries(headers).filter(([, value]) => value).forEach(header => request.setRequestHeader(...header));
    request.onprogress = alive;
    request.upload.onprogress = event => {
      alive();
      onProgress?.(event.loaded);
    };
    request.onloadend = () => {
      clearTimeout(deadline);
      signal?.removeEventListener('abort', abort);
      return request.status ? resolve(request) : reject(new ApiError(0, 'The server does not answer.'));
    };
    signal?.addEventListener('abort', abort);
    alive();
    request.send(body);
  }).then(request => {
    const { status, responseText: text } = request;
    // A slow copy reports its failure after the status 200.
    if (status >= 300 || (method !== 'GET' && /^(<\?xml[^>]*>)?\s*<Error>/.test(text))) {
      throw errorOf(status < 300 ? 500 : status, text);
    }
    const lines = request.getAllResponseHeaders().split('\r\n').filter(Boolean);
    return { text, headers: Object.fromEntries(lines.map(line => line.split(/: (.*)/s))) };
  });
}

/**
 * Sends an S3 request, and returns { text, headers }. The gateway verifies a body by its checksum.
 *
 * @param options bucket, key, query, headers; body (a Blob or a text) or xml (an object); signal; onProgress(bytes)
 */
export async function s3(method, { xml, body = xml && toXml(xml), headers, ...options }) {
  const blob = typeof body === 'string' ? new Blob([body]) : body;
  // In CompleteMultipartUpload, this header would be the checksum of the object.
  const checksum = blob && !xml?.CompleteMultipartUpload && crc32(new DataView(await blob.arrayBuffer()));
  const checked = { ...headers, 'x-amz-checksum-crc32': checksum };
  return send(method, s3Url(options), { ...options, body: blob, headers: checked });
}

/** Sends an S3 request, and returns the document of its response. */
export const s3Document = async (method, options) => fromXml((await s3(method, options)).text);

export async function admin(method, resource, query) {
  const { text } = await send(method, `api/rgw/admin?${queryOf({ resource, query: queryOf(query) })}`);
  return text && JSON.parse(text);
}

/** Runs an IAM action, and returns its result. */
export async function iam(action, parameters) {
  const { text } = await (/^(Get|List)/.test(action)
    ? send('GET', `api/rgw/iam?${queryOf({ action, query: queryOf(parameters) })}`)
    : send('POST', `api/rgw/iam?action=${action}`, { body: queryOf(parameters) }));
  return fromXml(text)[`${action}Result`];
}

/** Returns the members of a list from all pages of an IAM action. */
export async function iamList(action, list, parameters) {
  const page = await iam(action, parameters);
  const rest = page.IsTruncated === 'true' ? await iamList(action, list, { ...parameters, Marker: page.Marker }) : [];
  return [...all(page[list]?.member), ...rest];
}

/** Returns a handler for Promise.catch that turns the errors with some statuses into values. */
export const onStatus = values => error => {
  if (!(error.status in values)) {
    throw error;
  }
  return values[error.status];
};
