// Feeds corrupt inputs to every parser of peer data. Short enough for everyday runs.
#include "tests/fuzz/peer_fuzz.h"

#include <doctest/doctest.h>

#include "tests/fuzz/hostile_input.h"
#include "tests/fuzz/targets.h"

using namespace quorate::fuzz;

TEST_CASE("no bytes on a stream break an invariant of the replica") {
  CHECK(survives("stream", stream_corpus(), feed_stream, 1'500));
}

TEST_CASE("no request to the peer port breaks an invariant") {
  CHECK(survives("peer port", peer_port_corpus(), feed_peer_port, 1'000));
}

TEST_CASE("no response of another member breaks an invariant") {
  CHECK(survives("peer response", peer_response_corpus(), feed_peer_response, 150));
}

TEST_CASE("a report is refused, or survives printing and parsing") {
  CHECK(survives("peer body", peer_body_corpus(), feed_peer_body, 1'000));
}

TEST_CASE("an uploaded image is adopted or refused") {
  CHECK(survives("peer snapshot", peer_snapshot_corpus(), feed_peer_snapshot, 100));
}

TEST_CASE("the seeds pass the checks of the libFuzzer target") {
  replay_seeds(peer_target());
}
