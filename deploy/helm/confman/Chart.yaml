apiVersion: v2
name: confman
description: A Confman cluster, on embedded Raft or on a log in PostgreSQL or etcd
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: '>=1.27.0-0'
