/** Thrown if the server refuses a request. */
export class ApiError extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

/** Sends a request to the API and returns its JSON. */
export async function request(method, path, body) {
  const response = await fetch(path, {
    method,
    headers: body === undefined ? {} : { 'Content-Type': 'application/json' },
    body: body === undefined ? undefined : JSON.stringify(body),
    signal: AbortSignal.timeout(35_000),
  });
  const text = await response.text();
  const json = text && response.headers.get('Content-Type').includes('json') ? JSON.parse(text) : text;
  if (!response.ok) {
    throw new ApiError(response.status, json.detail ?? response.statusText);
  }
  return json;
}

export const get = path => request('GET', path);
