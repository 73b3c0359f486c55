// A key that the user has not named is shown by the name of its tenant.
import { useEffect, useState } from "preact/hooks";
import { get, type Key } from "./http";

type Named = { tenant_name?: string };

const askName = (key: Key) => get<Named>(key, "/databases").catch(() => get<Named>(key, "/cluster/stats/self"));

/** A key that may read neither databases nor usage keeps its id. Keys of the same name are told apart by their ids. */
export function useTenantNames(keys: Key[]): Key[] {
  const [names, setNames] = useState<Record<string, string | undefined>>({});
  useEffect(() => {
    for (const key of keys.filter(({ id, name, operator }) => name === id && !operator))
      askName(key).then(
        ({ tenant_name }) => setNames((known) => ({ ...known, [key.id]: tenant_name })),
        () => {}, // the pages report a key that does not work
      );
  }, [keys]);
  const nameOf = ({ id, name }: Key) => (name === id && names[id]) || name;
  return keys.map((key) => {
    const name = nameOf(key);
    const shared = name !== key.name && keys.some((other) => other !== key && nameOf(other) === name);
    return { ...key, name: shared ? `${name} (${key.id})` : name };
  });
}
