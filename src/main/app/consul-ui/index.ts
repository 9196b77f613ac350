/** Shows Consul's own web UI inside the window: through SSH, without an open port. */

import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import {
  type BrowserWindow,
  dialog,
  type Session,
  session,
  shell,
  type WebContents,
  WebContentsView,
} from 'electron';
import { READ_TOKEN, WRITE_TOKEN } from '../../../shared/desired/index.js';
import { toEnvelope } from '../../../shared/errors.js';
import type { Bounds, ConsulUiState } from '../../../shared/ipc/index.js';
import { format, type Language, type Message, msg, type Text } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { authorised } from '../../consul/authorised.js';
import type { ClusterSecrets } from '../../engine/index.js';
import { tokenSourceForHolders } from '../../engine/secrets/tokens.js';
import { topologyOf } from '../../engine/state/topology-of.js';
import { Changes } from '../../ipc/changes.js';
import type { Outbox, SomeHandlers } from '../../ipc/gateway.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { targetOf } from '../../store/cluster-identities.js';
import { write } from '../log.js';
import { CONSUL_SCHEME } from '../page.js';
import { denyPermissions } from '../security.js';
import { errorPage } from './error-page.js';
import { ownAclRefusal } from './own-acls.js';
import { answerHeaders, checkRequest, hasBody, LOG_IN, pageHost } from './request.js';
import { type Server, ServerPool, serversOf } from './servers.js';
import { mayOpenTunnel, Tunnel } from './tunnel.js';

/** Documentation links of the UI that may open in the system's browser. */
const DOCUMENTATION = /^https:\/\/([a-z0-9-]+\.)*(hashicorp\.com|consul\.io)\//;

export interface ConsulUiDeps {
  readonly window: () => BrowserWindow;
  /** The app's page below the view. */
  readonly page: WebContents;
  readonly cluster: ClusterOperations;
  readonly outbox: Outbox;
  readonly language: () => Language;
}

/** Tokens for the UI's requests, set when the secret store is open; the page never sees them. */
interface Tokens {
  of: ClusterSecrets | null;
  read: string | null;
  write: string | null;
}

interface Cluster {
  readonly id: string;
  /** See {@link targetOf}. */
  readonly target: string;
  readonly host: string;
  readonly topology: Topology;
  readonly tokens: Tokens;
  readonly pool: ServerPool;
  readonly tunnel: Tunnel;
  readonly view: WebContentsView;
  readonly release: () => void;
}

export class ConsulUi {
  readonly #deps: ConsulUiDeps;
  #cluster: Cluster | null = null;
  #node: string | null = null;
  #refusal: Message | undefined;
  readonly #changes = new Changes(() => this.#sendState());
  readonly #sessions = new Set<string>();
  /** Two tabs can show documents with the same cluster ID, and must not share a login or a permission. */
  readonly #partition = `consul-ui-${randomUUID()}`;

  constructor(deps: ConsulUiDeps) {
    this.#deps = deps;
  }

  /** Reads the tokens again, after the secret store was opened or changed. */
  renewSecrets(): void {
    void this.#learn((topology) => this.#deps.cluster.secrets.ifUnlocked(topology));
  }

  /** Shows the UI of a cluster at a position in the window; a hidden page keeps its state. */
  show(topology: Topology, bounds: Bounds, wanted?: { datacenter: string; node: string }): ConsulUiState {
    const same = this.#cluster?.topology;
    if (
      same === undefined ||
      this.#cluster?.target !== targetOf(topology) ||
      JSON.stringify([same.hosts, same.connection]) !== JSON.stringify([topology.hosts, topology.connection])
    )
      this.#open(topology, wanted);
    else if (wanted !== undefined) this.#cluster?.pool.prefer(serversOf(topology, wanted));
    const { view } = this.#cluster ?? {};
    if (view !== undefined) {
      this.#deps.window().contentView.addChildView(view);
      this.bounds(bounds);
      view.setVisible(true);
      if (wanted !== undefined && this.#node !== null && this.#node !== wanted.node)
        view.webContents.reload();
    }
    return this.#state();
  }

  bounds({ x, y, width, height }: Bounds): void {
    const zoom = this.#deps.page.getZoomFactor();
    const scaled = { x: x * zoom, y: y * zoom, width: width * zoom, height: height * zoom };
    this.#cluster?.view.setBounds({
      x: Math.round(scaled.x),
      y: Math.round(scaled.y),
      width: Math.round(scaled.width),
      height: Math.round(scaled.height),
    });
  }

  hide(): void {
    const window = this.#deps.window;
    if (this.#cluster === null) return;
    const { view } = this.#cluster;
    try {
      // A removed view would keep the keyboard.
      if (view.webContents.isFocused()) this.#deps.page.focus();
      view.setVisible(false);
      window().contentView.removeChildView(view);
    } catch {
      // The window is closed, and the view with it.
    }
  }

  go(where: 'back' | 'forward' | 'reload' | 'home'): void {
    const contents = this.#cluster?.view.webContents;
    if (contents === undefined) return;
    this.explain(undefined);
    if (where === 'back') contents.navigationHistory.goBack();
    else if (where === 'forward') contents.navigationHistory.goForward();
    else if (where === 'reload') contents.reload();
    else void contents.loadURL(this.#home());
  }

  async openInBrowser(): Promise<void> {
    const cluster = this.#cluster;
    if (cluster === null || !(await mayOpenTunnel((risk) => this.#confirmBrowser(risk)))) return;
    // Another document may have been opened during the question.
    if (cluster === this.#cluster) await shell.openExternal(await cluster.tunnel.open());
  }

  async #confirmBrowser(risk: Text): Promise<boolean> {
    const { response } = await dialog.showMessageBox(this.#deps.window(), {
      type: 'warning',
      message: this.#say(msg`Open the Consul UI in the system browser?`),
      detail: this.#say(risk),
      buttons: [this.#say(msg`Cancel`), this.#say(msg`Open in the browser`)],
      defaultId: 0,
      cancelId: 0,
    });
    return response === 1;
  }

  /** Allows or forbids changes by the page: temporarily, for this cluster and this session only. */
  changes(allow: boolean): void {
    if (allow && this.#cluster !== null) this.#changes.allow();
    else this.#changes.forbid();
    this.#refusal = undefined;
    this.#sendState();
  }

  /** Shows why a request was refused, because the page shows only a status; undefined removes the reason. */
  explain(refusal: Message | undefined): void {
    this.#refusal = refusal;
    this.#sendState();
  }

  /** Closes the view and its tunnel, when the document or the window is closed. */
  dispose(): void {
    const cluster = this.#cluster;
    if (cluster === null) return;
    this.hide();
    this.#cluster = null;
    this.#node = null;
    this.changes(false);
    cluster.tunnel.close();
    cluster.pool.close();
    cluster.release();
    if (!cluster.view.webContents.isDestroyed()) cluster.view.webContents.close();
  }

  #home(): string {
    return `${CONSUL_SCHEME}://${this.#cluster?.host ?? ''}/ui/`;
  }

  #open(topology: Topology, wanted: { datacenter: string; node: string } | undefined): void {
    this.dispose();
    const { connector, release } = this.#deps.cluster.connections.hold(topology);
    const host = pageHost(topology.id);
    const tokens: Tokens = { of: null, read: null, write: null };
    const token = () => (this.#changes.until === null ? tokens.read : tokens.write);
    const asking = authorised(
      connector,
      tokenSourceForHolders(() => tokens.of, token),
    );
    const pool = new ServerPool(
      asking,
      serversOf(topology, wanted),
      (server) => this.#answeredBy(server),
      async (connection) => tokens.read === null || (await tokens.of?.heldBy(connection)) === true,
    );
    const view = new WebContentsView({
      webPreferences: {
        session: this.#sessionOf(host),
        sandbox: true,
        contextIsolation: true,
        nodeIntegration: false,
      },
    });
    const tunnel = new Tunnel(
      (request, signal) => pool.ask(request, signal),
      (text) => this.#say(text),
    );
    this.#cluster = {
      id: topology.id,
      target: targetOf(topology),
      host,
      topology,
      tokens,
      pool,
      tunnel,
      view,
      release,
    };
    this.#hold(view);
    void this.#unlock(topology);
  }

  /** Updates the tokens for the page's requests. */
  async #learn(ask: (topology: Topology) => Promise<ClusterSecrets | undefined | null>): Promise<void> {
    const cluster = this.#cluster;
    if (cluster === null) return;
    const secrets = await ask(cluster.topology).catch(() => null);
    if (secrets == null) return;
    cluster.tokens.of = secrets;
    cluster.tokens.read = secrets.token(READ_TOKEN);
    cluster.tokens.write = secrets.token(WRITE_TOKEN);
  }

  /** Loads the page once its token is known; the page itself never receives it. */
  async #unlock(topology: Topology): Promise<void> {
    await this.#learn((of) => this.#deps.cluster.secrets.forQueries(of));
    // A login must not carry over to other hosts or another address.
    await this.#sessionOf(pageHost(topology.id)).clearStorageData();
    const { view, id } = this.#cluster ?? {};
    if (id === topology.id && view !== undefined && !view.webContents.isDestroyed())
      await view.webContents.loadURL(this.#home()).catch(() => undefined);
  }

  /** Returns the cluster's own in-memory session, so that pages of different clusters share no storage. */
  #sessionOf(host: string): Session {
    const own = session.fromPartition(`${this.#partition}-${host}`);
    if (this.#sessions.has(host)) return own;
    this.#sessions.add(host);
    denyPermissions(own);
    own.on('will-download', (event) => event.preventDefault());
    own.webRequest.onBeforeRequest((details, answer) => {
      const inside =
        details.url.startsWith(`${CONSUL_SCHEME}://${host}/`) || /^(data|blob):/.test(details.url);
      if (!inside) write('warn', `blocked Consul UI access to ${details.url.slice(0, 120)}`);
      answer({ cancel: !inside });
    });
    own.protocol.handle(CONSUL_SCHEME, (request) => this.#handle(request));
    return own;
  }

  async #handle(request: Request): Promise<Response> {
    const cluster = this.#cluster;
    if (cluster === null) return new Response('closed', { status: 410 });
    const mayChange = this.#changes.until !== null && cluster.target === targetOf(cluster.topology);
    const verdict = checkRequest(request, cluster.host, mayChange);
    const refuse = (status: number, why: Message): Response => {
      if (status === 403 && cluster === this.#cluster) this.explain(why);
      return new Response(this.#say(why), { status });
    };
    if ('refuse' in verdict) return refuse(verdict.refuse, verdict.why);
    try {
      const body = verdict.pass.method === 'GET' ? undefined : await request.text();
      const { of: secrets } = cluster.tokens;
      const why = await ownAclRefusal(verdict.pass, body ?? '', {
        ask: (read) => cluster.pool.ask(read, request.signal),
        isStored: (secret) => secrets?.names.some((name) => secrets.token(name) === secret) === true,
      });
      if (why !== undefined) return refuse(403, why);
      const { method, anonymous } = verdict.pass;
      if (method === 'PUT' || method === 'DELETE' || (anonymous && this.#refusal === LOG_IN))
        this.explain(undefined);
      const answer = await cluster.pool.ask(
        { ...verdict.pass, ...(body === undefined ? {} : { body }) },
        request.signal,
      );
      const status = answer.statusCode ?? 502;
      const headers = answerHeaders(answer.headers);
      if (!hasBody(status)) {
        answer.resume();
        return new Response(null, { status, headers });
      }
      return new Response(Readable.toWeb(answer) as ReadableStream, { status, headers });
    } catch (error) {
      const { code, message: text } = toEnvelope(error);
      if (code === 'cancelled') return new Response(null, { status: 499 });
      const document = (request.headers.get('accept') ?? '').includes('text/html');
      if (document) return errorPage(this.#deps.language(), text);
      return new Response(this.#say(text), { status: 503 });
    }
  }

  #say(text: Text): string {
    return format(text, this.#deps.language());
  }

  #answeredBy(server: Server): void {
    if (server.node.name === this.#node) return;
    this.#node = server.node.name;
    this.#sendState();
  }

  /** Restricts navigation to the cluster; documentation links open in the system's browser. */
  #hold({ webContents: contents }: WebContentsView): void {
    const refuse = (event: { preventDefault(): void; readonly url: string }): void => {
      if (!event.url.startsWith(`${CONSUL_SCHEME}://${this.#cluster?.host ?? ''}/`)) event.preventDefault();
    };
    contents.on('will-navigate', refuse);
    contents.on('will-frame-navigate', refuse);
    contents.on('will-redirect', refuse);
    contents.setWindowOpenHandler(({ url }) => {
      if (DOCUMENTATION.test(url)) void shell.openExternal(url);
      return { action: 'deny' };
    });
    const sendState = (): void => this.#sendState();
    contents.on('did-navigate', sendState);
    contents.on('did-navigate-in-page', sendState);
    contents.on('did-start-loading', sendState);
    contents.on('did-stop-loading', sendState);
    contents.on('page-title-updated', sendState);
  }

  #state(): ConsulUiState {
    const contents = this.#cluster?.view.webContents;
    const { until } = this.#changes;
    if (contents === undefined || contents.isDestroyed())
      return {
        url: '',
        title: '',
        loading: false,
        canGoBack: false,
        canGoForward: false,
        node: null,
        changesUntil: null,
      };
    return {
      url: contents.getURL(),
      title: contents.getTitle(),
      loading: contents.isLoading(),
      canGoBack: contents.navigationHistory.canGoBack(),
      canGoForward: contents.navigationHistory.canGoForward(),
      node: this.#node,
      changesUntil: until === null ? null : new Date(until).toISOString(),
      ...(this.#refusal && { refusal: this.#refusal }),
    };
  }

  #sendState(): void {
    if (this.#cluster !== null) this.#deps.outbox.send('consul-ui:state', this.#state());
  }
}

export function consulUiHandlers(ui: ConsulUi) {
  return {
    'consul-ui:show': ({ text, bounds, datacenter, node }) =>
      ui.show(
        topologyOf(text),
        bounds,
        datacenter === undefined || node === undefined ? undefined : { datacenter, node },
      ),
    'consul-ui:hide': () => {
      ui.hide();
    },
    'consul-ui:bounds': ({ bounds }) => {
      ui.bounds(bounds);
    },
    'consul-ui:go': (where) => {
      ui.go(where);
    },
    'consul-ui:dismiss': () => {
      ui.explain(undefined);
    },
    'consul-ui:changes': ({ allow }) => {
      ui.changes(allow);
    },
    'consul-ui:open-in-browser': async () => {
      await ui.openInBrowser();
    },
  } satisfies SomeHandlers;
}
