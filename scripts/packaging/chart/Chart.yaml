apiVersion: v2
name: quorate
description: A replicated key-value store that takes the place of etcd
type: application
version: 0.12.0
appVersion: "0.12.0"
kubeVersion: ">=1.23.0-0"
keywords: [etcd, key-value, raft]
