// Builds the page into the folder given as argument, by default ../dist. The same sources give the same bytes.
import { build } from "esbuild";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const outdir = process.argv[2] ?? "../dist";
const { metafile } = await build({
  entryPoints: {
    app: "src/main.tsx",
    layout: "src/picture/layout.worker.ts",
    style: "src/style/index.css",
    index: "src/index.html",
    icon: "src/icon.svg",
  },
  loader: { ".html": "copy", ".svg": "copy", ".woff2": "file" },
  assetNames: "[name]",
  target: ["chrome123", "firefox135", "safari18.4"],
  bundle: true,
  minify: true,
  lineLimit: 500,
  legalComments: "none",
  metafile: true,
  outdir,
});

const bundled = Object.values(metafile.outputs).flatMap((output) => Object.keys(output.inputs));
const packages = new Set(bundled.flatMap((path) => path.match(/.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []));
writeFileSync(join(outdir, "licenses.txt"), [...packages].sort().map(credit).join("\n\n"));

function credit(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  if (!file) throw new Error(`${name} has no licence file`);
  return `== ${name} ${version} (${license})\n\n${readFileSync(join(folder, file), "utf8").trim()}\n`;
}
