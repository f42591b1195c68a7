#!/usr/bin/env bash
# Prints statefulset.yaml as the chart makes it. Needs helm. After a change of the chart:
#   scripts/packaging/manifest.sh >scripts/packaging/statefulset.yaml
#
# Earlier files select their pods by the name alone, which also fits every release of the chart. A
# StatefulSet's selector cannot change, so the pods get a second label, with a value that no Helm
# release can have. The budget, the policy, the clients' service and --join select by both.
set -euo pipefail

own='app.kubernetes.io/instance: plain_manifest'

# render TEMPLATE. Installations of earlier releases have these names.
render() {
  helm template quorate "$(dirname "${BASH_SOURCE[0]}")/chart" --show-only "templates/$1.yaml" \
    --values - <<END | sed -e '/^# Source: /d' -e '/^$/d'
selectorLabels: {app.kubernetes.io/name: quorate}
podLabels: {$own}
clusterDomain: ""
service: {headlessName: quorate-members}
autoCompactionMode: size
END
}

echo "# Three members of Quorate in Kubernetes. docs/containers.md explains this file."
echo "# manifest.sh generates it from the chart."
render budget | sed -e 1d -e "/matchLabels:/a\\      $own"
cat <<END
---
# Closes the peer port, and admits everybody to the other ports. Policies add up, so delete this one
# if a policy of your own restricts the clients.
END
# Under the name quorate, `kubectl apply` might replace a policy of the user's.
render network-policy | sed -e 1d -e 's/^  name: quorate$/&-peer-port/' \
  -e "s|^\\( *\\)app.*/name: quorate$|&\\n\\1$own|"
render services | sed "/type: ClusterIP/,\${/selector:/a\\    $own
}"
cat <<END
---
# --join uses this name. quorate-members also lists the pods of the chart's releases, because it
# must go on naming the pods of an earlier file while an update replaces them.
apiVersion: v1
kind: Service
metadata:
  name: quorate-join
  labels:
    app.kubernetes.io/name: quorate
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    $own
    app.kubernetes.io/name: quorate
  ports:
    - {name: client, port: 2379}
END
render statefulset | sed -e 's|--join=http://quorate-members|--join=http://quorate-join|' \
  -e '/^  annotations:/d' -e '/^    checksum.pod:/d'
