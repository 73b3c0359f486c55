// Copying a database, which may take minutes and goes on behind other pages.
import { get, type Key, problemOf, send } from "../api/http";
import type { Database } from "../api/shapes";
import { follow } from "../ui/tasks";

/** How long a node gets to notice that the connection of a copy has closed. */
const CANCEL_MS = 2000;

export async function databaseNamed(key: Key, name: string) {
  const { databases } = await get<{ databases: Database[] }>(key, "/databases");
  return databases.find((database) => database.name === name);
}

/** Starts a copy. With `replaced`, it takes the place of exactly that database. */
export function startCopy(key: Key, source: string, name: string, replaced?: Database) {
  const connection = new AbortController();
  const owner = key.id ? ` of ${key.name}` : "";

  // Closing the connection cancels a copy, unless it has just ended. Only the list of databases tells which.
  async function afterCancel() {
    await new Promise((resolve) => setTimeout(resolve, CANCEL_MS));
    const now = await databaseNamed(key, name).catch((error) => {
      throw new Error(`The copy was told to stop, but whether it did is unknown: ${problemOf(error).detail}`);
    });
    if (now?.id !== replaced?.id) throw new Error(`It was too late to cancel: ${name} has changed.`);
    return "Cancelled. Nothing was changed.";
  }

  async function run() {
    const body = { name, copy_of: source, replace: replaced?.id };
    try {
      await send("/api/databases", { key, method: "POST", body, signal: connection.signal });
      return "Done.";
    } catch (error) {
      if (connection.signal.aborted) return await afterCancel();
      throw error;
    } finally {
      dispatchEvent(new Event("graphchange"));
    }
  }

  const title = replaced ? `Replacing ${name}${owner} with a copy of ${source}.` : `Copying ${source}${owner} to ${name}.`;
  const warning = replaced && `Whatever is written to ${name} until this ends is discarded too.`;
  return follow({ title, warning, cancel: () => connection.abort() }, run());
}
