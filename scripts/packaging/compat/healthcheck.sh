#!/bin/sh
# Stands in for Bitnami's health check: asks the first advertised client URL, with the server's own
# TLS files. It sets variables, because a flag would conflict with the service's ETCDCTL_* variable.
# shellcheck disable=SC2034  # set -a exports them
set -a
ETCDCTL_API=3
if [ -n "$ETCD_ADVERTISE_CLIENT_URLS" ]; then
  ETCDCTL_ENDPOINTS=${ETCD_ADVERTISE_CLIENT_URLS%%,*}
fi
case $ETCDCTL_ENDPOINTS in
  https://* | unixs://*)
    if [ -z "$ETCDCTL_CERT" ] && [ -n "$ETCD_CERT_FILE" ]; then
      ETCDCTL_CERT=$ETCD_CERT_FILE ETCDCTL_KEY=$ETCD_KEY_FILE
    fi
    : "${ETCDCTL_CACERT:=$ETCD_TRUSTED_CA_FILE}"
    # As in Bitnami's image, a certificate without a CA, such as that of --auto-tls, is accepted.
    [ -n "$ETCDCTL_CACERT" ] || : "${ETCDCTL_INSECURE_SKIP_TLS_VERIFY:=true}" ;;
esac
# Docker reserves other statuses.
etcdctl endpoint health || exit 1
