package kinds

import (
	"k8s.io/apimachinery/pkg/runtime"
)

// Untyped gives the strategy as a Resource holds it: api/rest knows no Go type but runtime.Object. This is the one place where
// the assertion between the two is made, so no kind's file holds one. A function that is nil stays nil.
func (s Strategy[T]) Untyped() *Strategy[runtime.Object] {
	out := &Strategy[runtime.Object]{
		Default: change(s.Default), Drop: change(s.Drop), Canonicalize: change(s.Canonicalize),
		BeginCreate: ask(s.BeginCreate), Validate: ask(s.Validate), CheckDelete: ask(s.CheckDelete),
		BeginUpdate: compare(s.BeginUpdate), ValidateUpdate: compare(s.ValidateUpdate), Warnings: compare(s.Warnings),
		Reserves: read(s.Reserves), Fields: read(s.Fields), LacksDefault: read(s.LacksDefault),
		ValidateName: s.ValidateName, ResetFields: s.ResetFields,
		FieldNames: s.FieldNames, UsualFields: s.UsualFields, FieldAliases: s.FieldAliases, UnknownField: s.UnknownField,
		AllowCreateOnUpdate: s.AllowCreateOnUpdate, ForbidUnconditionalUpdate: s.ForbidUnconditionalUpdate,
		FreeMeta: s.FreeMeta, FreeFinalizers: s.FreeFinalizers, FreeUpdate: s.FreeUpdate,
	}
	if f := s.Copy; f != nil {
		out.Copy = func(obj runtime.Object) runtime.Object { return f(as[T](obj)) }
	}
	if f := s.PrepareForCreate; f != nil {
		out.PrepareForCreate = func(r *Context, obj runtime.Object) { f(r, as[T](obj)) }
	}
	if f := s.PrepareForUpdate; f != nil {
		out.PrepareForUpdate = func(r *Context, obj, old runtime.Object) { f(r, as[T](obj), as[T](old)) }
	}
	if f := s.Related; f != nil {
		out.Related = func(r *Context, obj, old runtime.Object) ([]Related, error) { return f(r, as[T](obj), as[T](old)) }
	}
	if f := s.GracePeriod; f != nil {
		out.GracePeriod = func(r *Context, old runtime.Object, asked *int64) int64 { return f(r, as[T](old), asked) }
	}
	return out
}

// as gives a nil of the type for no object, such as the old one of a create.
func as[T runtime.Object](obj runtime.Object) T {
	if obj == nil {
		var none T
		return none
	}
	return obj.(T)
}

func change[T runtime.Object](f func(T)) func(runtime.Object) {
	if f == nil {
		return nil
	}
	return func(obj runtime.Object) { f(as[T](obj)) }
}

func read[T runtime.Object, R any](f func(T) R) func(runtime.Object) R {
	if f == nil {
		return nil
	}
	return func(obj runtime.Object) R { return f(as[T](obj)) }
}

func ask[T runtime.Object, R any](f func(*Context, T) R) func(*Context, runtime.Object) R {
	if f == nil {
		return nil
	}
	return func(r *Context, obj runtime.Object) R { return f(r, as[T](obj)) }
}

func compare[T runtime.Object, R any](f func(r *Context, obj, old T) R) func(r *Context, obj, old runtime.Object) R {
	if f == nil {
		return nil
	}
	return func(r *Context, obj, old runtime.Object) R { return f(r, as[T](obj), as[T](old)) }
}
