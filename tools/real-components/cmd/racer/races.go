package main

import (
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

const finalizerName = "example.com/job"
const priorityClassName = "tasks"

// A race gets a Task and its Jobs, both from the cache.
type race func(ctx context.Context, c client.Client, task *Task, jobs []batchv1.Job) error

var races = map[string]race{"duplicate": duplicate, "finalizer": finalizer, "twice": twice}

// The cache of Jobs may lack the first one.
func duplicate(ctx context.Context, c client.Client, task *Task, jobs []batchv1.Job) error {
	if len(jobs) > 0 {
		return nil
	}
	return createJob(ctx, c, task, metav1.ObjectMeta{GenerateName: task.Name + "-"})
}

// A deleted Task stays until its Job has ended, but the cache may lack that Job.
func finalizer(ctx context.Context, c client.Client, task *Task, jobs []batchv1.Job) error {
	if task.DeletionTimestamp != nil {
		if slices.ContainsFunc(jobs, isUnfinished) || !controllerutil.RemoveFinalizer(task, finalizerName) {
			return nil
		}
		return c.Update(ctx, task)
	}
	if controllerutil.AddFinalizer(task, finalizerName) {
		return c.Update(ctx, task)
	}
	if len(jobs) > 0 {
		return nil
	}
	return createJob(ctx, c, task, metav1.ObjectMeta{Name: task.Name})
}

// The work is done again if the deletion of the Job arrives before the phase of the Task.
func twice(ctx context.Context, c client.Client, task *Task, jobs []batchv1.Job) error {
	if task.Status.Phase == "Done" {
		return nil
	}
	if len(jobs) == 0 {
		return createJob(ctx, c, task, metav1.ObjectMeta{Name: task.Name})
	}
	if isUnfinished(jobs[0]) {
		return nil
	}
	done := client.RawPatch(types.MergePatchType, []byte(`{"status":{"phase":"Done"}}`))
	if err := c.Status().Patch(ctx, task, done); err != nil {
		return err
	}
	return c.Delete(ctx, &jobs[0], client.PropagationPolicy(metav1.DeletePropagationBackground))
}

func isUnfinished(job batchv1.Job) bool {
	return job.Status.Succeeded == 0
}

// createJob fails until the cache has the PriorityClass, which is a type without a namespace that the program only reads.
func createJob(ctx context.Context, c client.Client, task *Task, metadata metav1.ObjectMeta) error {
	class := priorityClassMetadata()
	if err := c.Get(ctx, client.ObjectKey{Name: priorityClassName}, class); err != nil {
		return err
	}
	job := &batchv1.Job{ObjectMeta: metadata}
	job.Namespace = task.Namespace
	job.Spec.Template.Spec = corev1.PodSpec{
		PriorityClassName: class.Name,
		RestartPolicy:     corev1.RestartPolicyNever,
		Containers:        []corev1.Container{{Name: "main", Image: "busybox"}},
	}
	if err := ctrl.SetControllerReference(task, job, c.Scheme()); err != nil {
		return err
	}
	return client.IgnoreAlreadyExists(c.Create(ctx, job))
}

func priorityClassMetadata() *metav1.PartialObjectMetadata {
	class := &metav1.PartialObjectMetadata{}
	class.SetGroupVersionKind(schedulingv1.SchemeGroupVersion.WithKind("PriorityClass"))
	return class
}

func (run race) reconcile(ctx context.Context, c client.Client, request ctrl.Request) error {
	task := &Task{}
	if err := c.Get(ctx, request.NamespacedName, task); err != nil {
		return client.IgnoreNotFound(err)
	}
	jobs := &batchv1.JobList{}
	if err := c.List(ctx, jobs, client.InNamespace(task.Namespace)); err != nil {
		return err
	}
	isForeign := func(job batchv1.Job) bool { return !metav1.IsControlledBy(&job, task) }
	return run(ctx, c, task, slices.DeleteFunc(jobs.Items, isForeign))
}
