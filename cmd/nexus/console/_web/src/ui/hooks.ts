import { useEffect, useLayoutEffect, useReducer, useState } from "preact/hooks";
import { type Key, get, type Problem, problemOf } from "../api/http";

export interface Loaded<T> {
  data?: T;
  problem?: Problem;
  reload(): void;
}

/** Returns a number that grows, and the function that makes it grow. */
export function useCounter(): [number, () => void] {
  const [value, increment] = useReducer<number, void>((n) => n + 1, 0);
  return [value, increment];
}

/** Loads when the inputs change, and every `everyMs` while the page is visible. A failure keeps the last data of the same inputs. */
export function useLoad<T>(load: (signal: AbortSignal) => Promise<T>, inputs: unknown[], everyMs?: number): Loaded<T> {
  const [state, setState] = useState<Omit<Loaded<T>, "reload">>({});
  const [round, reload] = useCounter();
  useLayoutEffect(() => setState({}), inputs);
  useLayoutEffect(() => {
    const controller = new AbortController();
    let timer: number | undefined;
    const later = () => {
      timer = setTimeout(() => (document.hidden ? later() : poll()), everyMs);
    };
    const poll = async () => {
      const next = await load(controller.signal).then(
        (data) => ({ data }),
        (error) => ({ problem: problemOf(error) }),
      );
      if (controller.signal.aborted) return;
      setState(({ data }) => ({ data, ...next }));
      if (everyMs) later();
    };
    poll();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [...inputs, round]);
  return { ...state, reload };
}

export const useGet = <T>(key: Key, path: string, everyMs?: number) =>
  useLoad((signal) => get<T>(key, path, signal), [key.id, key.cell, path], everyMs);

/** Tracks work that a user starts. */
export function useAction() {
  const [state, setState] = useState<{ busy?: boolean; problem?: Problem }>({});
  async function perform(work: () => unknown) {
    setState({ busy: true });
    try {
      await work();
      setState({});
    } catch (error) {
      setState({ problem: problemOf(error) });
    }
  }
  return { ...state, perform };
}

/** Follows a value once it has stopped changing. */
export function useSettled<T>(value: T) {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), 250);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

export function useWindowEvent(name: string, listener: () => void) {
  useLayoutEffect(() => {
    addEventListener(name, listener);
    return () => removeEventListener(name, listener);
  });
}
