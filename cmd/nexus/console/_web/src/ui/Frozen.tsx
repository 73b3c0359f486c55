import { Component } from "preact";
import type { Children } from "./controls";

/** Renders its children anew only when one of the inputs has changed. They still follow their own state. */
export class Frozen extends Component<Children & { inputs: unknown[] }> {
  shouldComponentUpdate({ inputs }: { inputs: unknown[] }) {
    return inputs.some((input, i) => input !== this.props.inputs[i]);
  }

  render() {
    return this.props.children;
  }
}
