// Calls the JSON gateway of the member that served the page, with the token of the user.

const TIMEOUT_MS = 30_000;
// Other calls fail at once while the member has no leader. If they waited, they would use up the
// six connections that a browser opens to a server.
const WITHOUT_LEADER = /^(kv\/range|watch|inspect\/(list|overview|activity))$/;
// The page repeats these reads, and each refusal is a line in the audit log.
const REPEATED = /^(kv\/range|inspect\/(list|usage|history)|lease\/(leases|timetolive))$/;
const STORAGE_KEY = 'quorate-login';

/** @typedef {{user: string, token: string, rights?: import('./rights.js').Rights}} Login */

/** @type {Login | null} It lasts as long as the browser's tab. */
let login = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? 'null');
/** @type {() => Promise<void>} */
let askForLogin;
/** @type {Promise<void> | null} */
let asking = null;
/** @type {Map<string, ApiError>} The refused reads, by path and request. None is sent again. */
let refusals = new Map();

// The browser's back/forward cache keeps this page alive, but the tab's next page may log out.
// So the page enters the cache hidden and without its token, and loads anew when it returns.
addEventListener('pagehide', ({persisted}) => {
  if (!persisted) return;
  login = null;
  document.body.style.display = 'none';
});
addEventListener('pageshow', ({persisted}) => persisted && location.reload());

export class ApiError extends Error {
  /** @param {string} message  @param {number} code of gRPC; 0 if the server did not respond */
  constructor(message, code) {
    super(message.replace(/^(etcdserver: (mvcc: )?|auth: )/, ''));
    this.code = code;
    this.isDenied = code === 7;
    // A JWT also ends with the next change of users or roles.
    this.needsLogin =
      code === 16 || /revision of auth store is old|user name is empty/.test(message);
    // Unavailable and DeadlineExceeded: a change may still be applied.
    this.isUncertain = [0, 4, 14].includes(code);
    this.isTooLarge = /request is too large|received message larger/.test(message);
  }
}

/** @returns {string | null} null without a login */
export const currentUser = () => login?.user ?? null;

/** Call when the permissions may have changed, or when the user acts. */
export function forgetRefusals() {
  refusals = new Map();
}

/** @param {Login | null} given */
export function setLogin(given) {
  login = given;
  forgetRefusals();
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(given));
}

/** The login keeps the rights, because a page that loads without a leader cannot read them. */
export const keptRights = () => login?.rights;

/** @param {string} user  @param {Login['rights']} rights */
export function keepRights(user, rights) {
  if (login?.user === user) sessionStorage.setItem(STORAGE_KEY, JSON.stringify({...login, rights}));
}

/** @param {() => Promise<void>} ask resolves once the user has logged in */
export function onLoginNeeded(ask) {
  askForLogin = ask;
}

/** @param {Response} response */
async function errorOf(response) {
  const text = await response.text();
  try {
    const body = JSON.parse(text);
    const {message, code, grpc_code: streamCode} = body.error?.message ? body.error : body;
    return new ApiError(message, code ?? streamCode);
  } catch {
    // A proxy may respond with 5xx although the member has got the request.
    return new ApiError(text.trim().slice(0, 200) || `HTTP ${response.status}`,
      response.status >= 500 ? 14 : 2);
  }
}

/**
 * @param {string} path below /v3/  @param {string | Uint8Array} body  @param {AbortSignal} signal
 * @param {string} [token]
 */
export async function post(path, body, signal, token = login?.token) {
  const type = typeof body === 'string' ? 'application/json' : 'application/octet-stream';
  const headers = new Headers({'Content-Type': type});
  if (token) headers.set('Authorization', token);
  if (!WITHOUT_LEADER.test(path)) headers.set('Grpc-Metadata-Hasleader', 'true');
  // Under the page's own policy, no-referrer, a browser may send "Origin: null", which is refused.
  const response = await fetch(`../v3/${path}`,
    {method: 'POST', headers, body, signal, referrerPolicy: 'same-origin'});
  if (!response.ok) throw await errorOf(response);
  return response;
}

/**
 * The responses of a call that streams. Unlike call(), it fails if the server refuses the token.
 * @param {string} path  @param {object[]} requests  @param {AbortSignal} signal
 * @returns {AsyncGenerator<{result: any, bytes: number}>}
 */
export async function* stream(path, requests, signal) {
  const body = requests.map((request) => JSON.stringify(request)).join('\n');
  const response = await post(path, body, signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ''; reader;) {
    const {done, value} = await reader.read();
    if (done) return;
    const lines = value.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const {result, error} = JSON.parse(line);
      if (!result) throw new ApiError(error.message, error.code ?? error.grpc_code);
      yield {result, bytes: line.length};
    }
  }
}

/** @typedef {{signal?: AbortSignal, timeoutMs?: number}} Options */

/**
 * @param {string} path  @param {object} request  @param {Options & {token?: string}} options
 * @returns {Promise<any>}
 */
export async function callOnce(path, request, {signal, timeoutMs = TIMEOUT_MS, token}) {
  const stop = new AbortController();
  const abort = () => stop.abort();
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener('abort', abort);
  try {
    signal?.throwIfAborted();
    const body = request instanceof Uint8Array ? request : JSON.stringify(request);
    return await (await post(path, body, stop.signal, token)).json();
  } catch (error) {
    if (error instanceof ApiError) throw error;
    const cause = stop.signal.aborted ? 'the response took too long' : 'the connection failed';
    throw new ApiError(cause, 0);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * If the server refuses the token, it has done nothing. The call then waits for a login and
 * repeats.
 * @param {string} path  @param {object} request  @param {Options} options  @returns {Promise<any>}
 */
export async function call(path, request, options = {}) {
  for (;;) {
    await asking;
    const used = login;
    const known = refusals;
    const read = REPEATED.test(path) ? `${path} ${JSON.stringify(request)}` : '';
    if (known.has(read)) throw known.get(read);
    try {
      return await callOnce(path, request, options);
    } catch (error) {
      if (read && error instanceof ApiError && error.isDenied) known.set(read, error);
      if (!(error instanceof ApiError && error.needsLogin)) throw error;
      if (used === login) asking ??= askForLogin().finally(() => (asking = null));
    }
  }
}
