apiVersion: v2
name: etcd
description: Three members of etcd, with the names, user and folder that Bitnami's chart gives them
version: 1.0.0
