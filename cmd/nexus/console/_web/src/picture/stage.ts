// A scene on the screen: the camera, the pointer, the layout, and when to paint.
import { drag } from "d3-drag";
import { pointer, select } from "d3-selection";
import { type D3ZoomEvent, zoom, zoomIdentity } from "d3-zoom";
import { themeColor } from "../ui/browser";
import { boundsOf, itemAt, radiusOf, vertexAt } from "./geometry";
import type { LayoutReport, LayoutRequest } from "./layout.worker";
import { paint } from "./paint";
import { isVertex, type Item, type Point, type Scene, type Vertex } from "./scene";

/** With more items in sight, a moving camera shifts the last painting, and a new one is made when it rests. */
const MAX_LIVE_ITEMS = 600;
const REST_MS = 250;
const GLIDE_MS = 350;

interface Listener {
  changed(): void;
  opened(item: Item): void;
}

export class Stage {
  private canvas = document.createElement("canvas");
  private zoom = zoom<HTMLElement, unknown>().scaleExtent([0.005, 5]).clickDistance(4);
  private camera = zoomIdentity;
  private painted = { camera: zoomIdentity, items: 0 };
  /** The camera keeps everything in sight until the user moves it. */
  private following = true;
  private resizes = new ResizeObserver(() => this.moved());
  private worker?: Worker;
  private paintFrame = 0;
  private glideFrame = 0;
  private restTimer = 0;

  constructor(
    private host: HTMLElement,
    private scene: Scene,
    private listener: Listener,
  ) {
    host.append(this.canvas);
    this.zoom.on("zoom", (event) => this.zoomed(event));
    this.listen();
    this.resizes.observe(host);
    this.arrange(1);
  }

  close() {
    this.freeze();
    cancelAnimationFrame(this.paintFrame);
    clearTimeout(this.restTimer);
    this.resizes.disconnect();
    this.canvas.remove();
  }

  /** Asks for a new painting. */
  draw() {
    if (this.restTimer) return;
    this.paintFrame ||= requestAnimationFrame(() => {
      this.paintFrame = 0;
      if (!this.host.clientWidth) return;
      this.painted = { camera: this.camera, items: this.paintOn(this.canvas, devicePixelRatio) };
      this.canvas.style.transform = "";
      this.canvas.dataset.items = String(this.painted.items);
    });
  }

  /** Lets the nodes find their places, except pinned ones and the anchor. */
  arrange(heat: number, anchor?: Vertex) {
    this.freeze();
    const { vertices, edges } = this.scene;
    const index = new Map(vertices.map((vertex, i) => [vertex, i]));
    this.host.ariaBusy = "true";
    this.worker = new Worker("/dist/layout.js");
    this.worker.onmessage = ({ data }: MessageEvent<LayoutReport>) => this.glide(vertices, data);
    this.worker.postMessage({
      layout: this.scene.layout,
      heat,
      spacing: this.scene.note ? 200 : 140,
      aspect: this.host.clientWidth / this.host.clientHeight || 2,
      nodes: vertices.map((v) => ({
        ...(v.pinned || v === anchor ? { fx: v.x, fy: v.y } : { x: v.x, y: v.y }),
        size: v.size,
        room: radiusOf(v) + 12 + (v.caption.length > 7 ? 1.3 * Math.min(v.caption.length, 24) : 0),
      })),
      links: edges
        .filter(({ from, to }) => from !== to)
        .map(({ from, to }) => ({ source: index.get(from)!, target: index.get(to)! })),
    } satisfies LayoutRequest);
  }

  /** Applies changed looks. Nodes whose size has changed make room for each other. */
  restyle() {
    const sizes = this.scene.vertices.map(({ size }) => size);
    this.scene.restyle();
    if (this.scene.vertices.some(({ size }, i) => size !== sizes[i])) this.arrange(0.3);
  }

  freeze() {
    this.worker?.terminate();
    cancelAnimationFrame(this.glideFrame);
    this.host.ariaBusy = "false";
  }

  /** To be called when nodes have moved. */
  moved() {
    if (this.following) this.fit();
    this.draw();
  }

  fit() {
    const { clientWidth: width, clientHeight: height } = this.host;
    this.following = true;
    if (!width || !this.scene.vertices.length) return;
    const { left, top, right, bottom } = boundsOf(this.scene.vertices);
    const scale = Math.max(
      0.005,
      Math.min(1.35, (width - Math.min(150, width / 6)) / (right - left), (height - 130) / (bottom - top)),
    );
    this.look({ x: (left + right) / 2, y: (top + bottom) / 2 }, scale);
  }

  /** Brings an item into sight, large enough to read. */
  reveal(item: Item) {
    const point = isVertex(item) ? item : item.from;
    const [x, y] = this.camera.apply([point.x, point.y]);
    if (this.camera.k >= 0.6 && x > 0 && y > 0 && x < this.host.clientWidth && y < this.host.clientHeight) return;
    this.following = false;
    this.look(point, Math.max(0.8, this.camera.k));
  }

  zoomBy(factor: number) {
    this.following = false;
    this.zoom.scaleBy(select(this.host), factor);
  }

  panBy(x: number, y: number) {
    this.following = false;
    this.zoom.translateBy(select(this.host), x / this.camera.k, y / this.camera.k);
  }

  /** What is in sight, as a PNG of three times its size. */
  photograph() {
    const canvas = document.createElement("canvas");
    this.paintOn(canvas, 3);
    const pen = canvas.getContext("2d")!;
    pen.resetTransform();
    Object.assign(pen, { globalAlpha: 1, globalCompositeOperation: "destination-over", fillStyle: themeColor("surface") });
    pen.fillRect(0, 0, canvas.width, canvas.height);
    return new Promise<Blob>((resolve, reject) =>
      canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error("The picture is too large to save.")))),
    );
  }

  private paintOn(canvas: HTMLCanvasElement, density: number) {
    const [width, height] = [this.host.clientWidth, this.host.clientHeight].map((n) => Math.round(n * density));
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    return paint(canvas, this.scene, this.camera, density);
  }

  private look({ x, y }: Point, scale: number) {
    this.zoom.transform(
      select(this.host),
      zoomIdentity
        .translate(this.host.clientWidth / 2, this.host.clientHeight / 2)
        .scale(scale)
        .translate(-x, -y),
    );
  }

  private zoomed({ transform, sourceEvent }: D3ZoomEvent<HTMLElement, unknown>) {
    this.camera = transform;
    if (sourceEvent) this.following = false;
    if (this.following || this.painted.items <= MAX_LIVE_ITEMS) return this.draw();
    const before = this.painted.camera;
    const scale = transform.k / before.k;
    this.canvas.style.transform = `translate(${transform.x - before.x * scale}px, ${transform.y - before.y * scale}px) scale(${scale})`;
    clearTimeout(this.restTimer);
    this.restTimer = setTimeout(() => {
      this.restTimer = 0;
      this.draw();
    }, REST_MS);
  }

  private glide(vertices: Vertex[], { positions, done }: LayoutReport) {
    const jump = vertices.length + this.scene.edges.length > MAX_LIVE_ITEMS || matchMedia("(prefers-reduced-motion)").matches;
    const starts = vertices.map(({ x, y }) => ({ x, y }));
    const began = performance.now();
    const advance = () => {
      const share = jump ? 1 : 1 - Math.max(0, 1 - (performance.now() - began) / GLIDE_MS) ** 3;
      vertices.forEach((vertex, i) => {
        if (vertex.pinned) return;
        vertex.x = starts[i].x + (positions[2 * i] - starts[i].x) * share;
        vertex.y = starts[i].y + (positions[2 * i + 1] - starts[i].y) * share;
      });
      this.moved();
      if (share < 1) this.glideFrame = requestAnimationFrame(advance);
      else if (done) this.freeze();
    };
    cancelAnimationFrame(this.glideFrame);
    advance();
  }

  private listen() {
    const { host, scene, listener } = this;
    const inScene = (x: number, y: number) => ({ x: this.camera.invertX(x), y: this.camera.invertY(y) });
    const under = (event: Event) => inScene(...pointer(event, host));
    // Nodes too small to aim at are not dragged: in a crowd, the user means to pan.
    const dragging = drag<HTMLElement, unknown>()
      .container(host)
      .clickDistance(4)
      .subject(({ x, y }) => {
        const vertex = this.camera.k > 0.25 ? vertexAt(scene, inScene(x, y)) : undefined;
        return vertex && { vertex, x: this.camera.applyX(vertex.x), y: this.camera.applyY(vertex.y) };
      })
      .on("drag", ({ subject, x, y }) => {
        if (!subject.vertex.pinned && Math.hypot(x - subject.x, y - subject.y) < 4) return;
        this.following = false;
        Object.assign(subject.vertex, inScene(x, y), { pinned: true });
        listener.changed();
      });
    select(host)
      .call(dragging)
      .call(this.zoom)
      .on("dblclick.zoom", null)
      .on("pointermove", (event) => {
        if (event.buttons) return;
        const vertex = vertexAt(scene, under(event));
        host.classList.toggle("pointing", !!vertex);
        host.title = vertex?.caption ?? "";
      })
      .on("click", (event) => {
        if (event.detail > 1) return;
        scene.selected = itemAt(scene, under(event), 5 / this.camera.k);
        listener.changed();
      })
      .on("dblclick", () => scene.selected && listener.opened(scene.selected));
  }
}
