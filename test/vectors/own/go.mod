module quorumsign.test/vectors/own

go 1.27.0
