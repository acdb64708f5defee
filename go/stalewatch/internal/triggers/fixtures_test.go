package stalewatch

import "k8s.io/apimachinery/pkg/types"

var ownerRequest = types.NamespacedName{Name: "owner"}

func newCauses(controller string) *causes[types.NamespacedName] {
	var created causes[types.NamespacedName]
	created.init(controller, func(name types.NamespacedName) (types.NamespacedName, bool) { return name, true })
	return &created
}
