import { Pencil, Plus, Trash2, X } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Target } from "../api/query";
import { type Entity, isNode, plain } from "../api/values";
import { colorOf } from "../picture/appearance";
import { captionOf } from "../picture/captions";
import { Badge, Button, type Children, Dot, Text } from "../ui/controls";
import { clip } from "../ui/format";
import { usePages } from "../ui/Table";
import { DeleteDialog, PropertyDialog } from "./edit";

interface Props extends Children {
  entity: Entity;
  /** What a node is called among those around it. */
  caption?: string;
  target: Target;
  onEdited(): void;
  onDeleted(): void;
  onClose(): void;
}

/** The properties of a node or relationship. Its children are more buttons. */
export function Inspector({ entity, caption, target, onEdited, onDeleted, onClose, children }: Props) {
  const [editing, setEditing] = useState<{ name?: string }>();
  const [deleting, setDeleting] = useState(false);
  const properties = Object.entries(entity.properties);
  const { indexes, pager } = usePages(properties.length, 50);
  return (
    <aside class="panel" aria-label="Selection">
      <section>
        <header class="line">
          <h2 class="grow">
            <Text of={isNode(entity) ? caption || captionOf(entity) : entity.type} />
          </h2>
          <Button icon={X} label="Close" onClick={onClose} />
        </header>
        <div class="row">
          {isNode(entity) &&
            entity.labels.map((label) => (
              <Badge>
                <Dot color={colorOf(label)} />
                <Text of={label} />
              </Badge>
            ))}
          <code class="muted">{entity.elementId}</code>
        </div>
      </section>
      {children && <div class="row">{children}</div>}
      <section>
        <header class="line">
          <h3 class="grow">Properties</h3>
          <Button icon={Plus} label="Add a property" onClick={() => setEditing({})} />
        </header>
        {indexes
          .map((i) => properties[i])
          .map(([name, value]) => (
            <div class="property line" key={name}>
              <div class="grow">
                <small>
                  <Text of={name} />
                </small>
                <Text of={plain(value)} length={300} />
              </div>
              <Button icon={Pencil} label={`Edit ${clip(name)}`} onClick={() => setEditing({ name })} />
            </div>
          ))}
        {pager}
      </section>
      <footer>
        <Button icon={Trash2} kind="quiet" onClick={() => setDeleting(true)}>
          Delete from the database…
        </Button>
      </footer>
      {editing && (
        <PropertyDialog
          entity={entity}
          target={target}
          name={editing.name}
          onDone={onEdited}
          onClose={() => setEditing(undefined)}
        />
      )}
      {deleting && <DeleteDialog entity={entity} target={target} onDone={onDeleted} onClose={() => setDeleting(false)} />}
    </aside>
  );
}
