// Runs a command against a server with a fixed response, so that ids and times do not vary.
#pragma once

#include <iterator>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "ctl/program.h"
#include "tests/unit/grpc/scripted_peer.h"

namespace quorate::ctl::v3 {

struct CannedRun {
  int status = 0;
  std::string endpoint;
  std::string out;
  std::string err;
};

// The server sends `response`, a serialized message, to every call. Blanks split `line`.
inline CannedRun run_with_response(const std::string& line, const std::string& response) {
  EventLoop loop;
  test::ScriptedPeer peer{loop};
  peer.on_connect = [&](test::ScriptedPeer::Session& session) {
    session.h2().on_end = [&](std::int32_t stream) { session.h2().respond(stream, response); };
  };
  const std::string endpoint = peer.endpoint();
  std::istringstream words{line + " --command-timeout=1m --endpoints=" + endpoint};
  bool has_ended = false;
  std::thread server{[&] { loop.run_until([&] { return has_ended; }); }};
  std::ostringstream out;
  std::ostringstream err;
  const int status =
      run_program("etcdctl", {std::istream_iterator<std::string>{words}, {}}, {}, out, err);
  loop.post([&] { has_ended = true; });
  server.join();
  return {status, endpoint, out.str(), err.str()};
}

}  // namespace quorate::ctl::v3
