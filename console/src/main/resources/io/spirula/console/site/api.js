/** Thrown if the server refuses a request. The status is 0 if the server does not answer. */
export class ApiError extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

/** A tag for template literals that percent-encodes each value: url`api/pool/${name}`. */
export const url = (parts, ...values) => String.raw({ raw: parts }, ...values.map(encodeURIComponent));

/** Sends a request to the API and returns its JSON, or its text if it is not JSON. */
export async function request(method, path, body) {
  if (path.split('?')[0].split('/').some(segment => segment === '.' || segment === '..')) {
    throw new ApiError(400, 'A browser cannot address the names "." and "..".'); // It would address the parent.
  }
  const response = await fetch(path, {
    method,
    headers: body === undefined ? {} : { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(65_000),
  }).catch(() => {
    throw new ApiError(0, 'The server does not answer.');
  });
  const text = await response.text();
  const json = text && response.headers.get('Content-Type')?.includes('json') ? JSON.parse(text) : text;
  if (!response.ok) {
    throw new ApiError(response.status, json?.detail ?? response.statusText);
  }
  return json;
}

export const get = path => request('GET', path);
export const post = (path, body = {}) => request('POST', path, body);
export const put = (path, body = {}) => request('PUT', path, body);
export const remove = path => request('DELETE', path);
