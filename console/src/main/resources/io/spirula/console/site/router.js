/** Opens a page, such as '#/pools'. */
export function navigate(hash) {
  location.hash = hash;
}

/** Splits an address such as '#/pools/a?b=c' into its encoded path and its query. */
export function parse(hash) {
  const [, path, query] = /^#?([^?]*)\??(.*)$/.exec(hash);
  return { path, query: new URLSearchParams(query) };
}

/** Returns the decoded parameters if a path matches a pattern such as '/pools/:name', and null otherwise. */
export function match(pattern, path) {
  const found = new RegExp(`^${pattern.replace(/:(\w+)/g, '(?<$1>[^/]+)')}$`).exec(path);
  try {
    return found && Object.fromEntries(Object.entries(found.groups ?? {}).map(([k, v]) => [k, decodeURIComponent(v)]));
  } catch {
    return null; // The path is not correctly encoded.
  }
}

/** Returns the current address with other values in its query. An empty value removes its name. */
export function withQuery(values) {
  const { path, query } = parse(location.hash);
  Object.entries(values).forEach(([name, value]) => (value === '' ? query.delete(name) : query.set(name, value)));
  return `#${path}?${query}`;
}
