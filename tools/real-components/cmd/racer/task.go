package main

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Task is the custom type of test/long/delays/race/tasks.yaml.
type Task struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Status            TaskStatus `json:"status,omitzero"`
}

type TaskStatus struct {
	Phase string `json:"phase,omitempty"`
}

type TaskList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Task `json:"items"`
}

func (task *Task) DeepCopyObject() runtime.Object {
	return &Task{TypeMeta: task.TypeMeta, ObjectMeta: *task.ObjectMeta.DeepCopy(), Status: task.Status}
}

func (list *TaskList) DeepCopyObject() runtime.Object {
	copied := &TaskList{TypeMeta: list.TypeMeta, ListMeta: *list.ListMeta.DeepCopy()}
	for _, task := range list.Items {
		copied.Items = append(copied.Items, *task.DeepCopyObject().(*Task))
	}
	return copied
}

func addTasks(scheme *runtime.Scheme) {
	version := schema.GroupVersion{Group: "example.com", Version: "v1"}
	scheme.AddKnownTypes(version, &Task{}, &TaskList{})
	metav1.AddToGroupVersion(scheme, version)
}
