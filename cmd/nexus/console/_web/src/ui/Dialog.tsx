import { useLayoutEffect, useRef } from "preact/hooks";
import { Button, type Children } from "./controls";
import { useAction } from "./hooks";
import { ProblemNotice, Progress } from "./states";

interface Props extends Children {
  title: string;
  /** The text of the button that submits; without it the dialog only informs. */
  action?: string;
  danger?: boolean;
  disabled?: boolean;
  wide?: boolean;
  onSubmit?(form: FormData): unknown;
  onClose(): void;
}

/** A modal form. It stays open while its action runs, and if that fails. */
export function Dialog({ title, action, danger, disabled, wide, onSubmit, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const { busy, problem, perform } = useAction();
  const close = () => dialog.current?.close();
  useLayoutEffect(() => dialog.current!.showModal(), []);

  function submit(event: SubmitEvent) {
    event.preventDefault();
    event.stopPropagation(); // to a dialog around this one
    if (!action) return;
    perform(async () => {
      await onSubmit?.(new FormData(event.target as HTMLFormElement));
      close();
    });
  }

  return (
    <dialog
      ref={dialog}
      class={wide ? "broad" : ""}
      aria-label={title}
      onClose={onClose}
      onKeyDown={(event) => event.stopPropagation()}
    >
      <form onSubmit={submit}>
        <h2>{title}</h2>
        {children}
        <ProblemNotice problem={problem} />
        <footer class="row">
          {busy && <Progress />}
          <span class="grow" />
          <Button onClick={close}>{action && !busy ? "Cancel" : "Close"}</Button>
          {action && (
            <Button type="submit" kind={danger ? "danger" : "primary"} disabled={busy || disabled}>
              {action}
            </Button>
          )}
        </footer>
      </form>
    </dialog>
  );
}
