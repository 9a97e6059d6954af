module github.com/hashicorp/go-getter

go 1.27.0
