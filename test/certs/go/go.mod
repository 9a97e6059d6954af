module quorumsign.test/certs

go 1.27.0
