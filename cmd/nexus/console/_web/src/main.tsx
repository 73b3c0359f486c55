import { render } from "preact";
import { openSession } from "./api/http";
import { Shell } from "./Shell";
import { followTheme } from "./ui/browser";
import { useLoad, useWindowEvent } from "./ui/hooks";
import { Await } from "./ui/states";

function App() {
  const session = useLoad(async () => {
    if (!("rawJSON" in JSON)) throw new Error("This browser is too old: it would round large integers.");
    await document.fonts.load("12px Inter"); // a canvas does not wait for its font
    return openSession();
  }, []);
  useWindowEvent("hashchange", () => location.hash.startsWith("#ticket=") && location.reload());
  return <Await of={session}>{(data) => <Shell session={data} onKeysChanged={session.reload} />}</Await>;
}

followTheme();
render(<App />, document.getElementById("app")!);
