//go:build tools

package tools

// Tidy with `go mod tidy -e`: the library of a back end that lab/versions.ts leaves out is not pinned.
import _ "github.com/flannel-io/flannel"
