// Package getter stands in for the downloader of the upgrade module's command line. The real one
// brings the libraries of two clouds into the build, and this node downloads nothing.
package getter

import "errors"

type ChecksumError struct{ error }

type HttpGetter struct{ Client, XTerraformGetDisabled any }

type Client struct{ Ctx, DisableSymlinks, Src, Dst, Pwd, Getters any }

var Getters = map[string]any{}

func Get(_, _ string) error { return errors.New("this node downloads nothing") }

func (*Client) Get() error { return Get("", "") }
