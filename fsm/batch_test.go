package fsm

import (
	"reflect"
	"testing"
)

// A dependency that connect forgets would stop every node, perhaps only at a rare command.
func TestBatch_ComponentsHaveTheirDependencies(t *testing.T) {
	m := newRig(t).m
	m.apply.Lock()
	defer m.apply.Unlock()
	var b batch
	b.connect(m)
	components := 0
	for component, v := range reflect.ValueOf(b).Fields() {
		if component.Anonymous || v.Kind() != reflect.Struct {
			continue
		}
		components++
		for field, dependency := range v.Fields() {
			switch kind := dependency.Kind(); {
			case field.Type == reflect.TypeFor[*batch](), field.Type == reflect.TypeFor[*StateMachine]():
				t.Errorf("%s.%s reaches everything: name the components that it needs", component.Name, field.Name)
			case (kind == reflect.Pointer || kind == reflect.Interface) && dependency.IsNil():
				t.Errorf("connect does not set %s.%s", component.Name, field.Name)
			}
		}
	}
	if components == 0 {
		t.Error("no component was found")
	}
}
