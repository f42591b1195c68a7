// Feeds corrupt inputs to every parser of client data. Short enough for everyday runs.
#include <doctest/doctest.h>

#include "tests/fuzz/hostile_input.h"
#include "tests/fuzz/message_fuzz.h"
#include "tests/fuzz/server_fuzz.h"
#include "tests/fuzz/targets.h"

using namespace quorate::fuzz;

TEST_CASE("gRPC's frames are parsed alike, however the bytes are split") {
  CHECK(survives("frames", frame_corpus(), feed_frames, 30'000));
}

TEST_CASE("for every method, JSON is refused or survives printing and parsing") {
  CHECK(survives("json", json_corpus(), feed_json, 30'000));
}

TEST_CASE("our own parser reads a put as protobuf does") {
  CHECK(survives("put", put_corpus(), feed_put, 50'000));
}

TEST_CASE("an entry of the log is decoded or refused") {
  CHECK(survives("command", command_corpus(), feed_command, 30'000));
}

TEST_CASE("no bytes on an HTTP/1.1 connection harm the member or leak its resources") {
  CHECK(survives("http1", http1_corpus(), feed_http1, 4'000));
}

TEST_CASE("no request of v2 harms the member or leaks its resources") {
  CHECK(survives("v2", v2_corpus(), feed_http1, 2'000));
}

TEST_CASE("no bytes on an HTTP/2 connection harm the member or leak its resources") {
  CHECK(survives("http2", http2_corpus(), feed_http2, 4'000));
}

TEST_CASE("the seeds pass the checks of the libFuzzer target") {
  replay_seeds(hostile_target());
}
