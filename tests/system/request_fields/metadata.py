"""Metadata that concerns every call, and the health service."""

from support.waiting import expect

from .checks import shows


@shows("metadata: grpc-timeout")
def deadlines(server):
    watch = server.open("POST", "/v3/watch", '{"create_request":{"key":"aw=="}}',
                        {"Grpc-Timeout": "50m"})
    expect("the end of a stream", b"context deadline exceeded" in watch.read(), True)


@shows("metadata: client-api-version")
def versions(server):
    """learner_endpoint_test.py shows how this metadata changes a learner's refusal."""
    server.call("Maintenance/Status", metadata=[("client-api-version", "3.6")])
    expect("the label", b'client_api_version="3.6"' in server.open("GET", "/metrics").read(), True)
    invalid = server.open("POST", "/v3/maintenance/status", "{}",
                          {"Grpc-Metadata-Client-Api-Version": "\xff"})
    expect("no UTF-8", b"etcdserver: invalid client api version" in invalid.read(), True)


@shows("HealthCheckRequest. service")
def health(server):
    expect("another service", server.refusal("Health/Check", service="other"), "unknown service")


@shows("metadata: quorate-auto-promote")
def auto_promotion(server):
    """auto_promote_test.py shows the promotion."""
    voter = server.open("POST", "/v3/cluster/member/add", "{}", {"Quorate-Auto-Promote": "true"})
    expect("a voter with the mark", b"applies only to a learner" in voter.read(), True)
