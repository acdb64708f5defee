package triggers

import "k8s.io/apimachinery/pkg/types"

var ownerRequest = types.NamespacedName{Name: "owner"}

func newCauses(controller string) *Causes[types.NamespacedName] {
	var created Causes[types.NamespacedName]
	created.Init(controller, func(name types.NamespacedName) (types.NamespacedName, bool) { return name, true })
	return &created
}
