// Streams, and requests to the peer port.
#include <sstream>

#include "common/byte_order.h"
#include "common/http/response_parser.h"
#include "server/peer/wire/frames.h"
#include "server/peer/wire/leader_wire.h"
#include "server/peer/wire/message_codec.h"
#include "tests/fuzz/cluster_member.h"
#include "tests/fuzz/peer_fuzz.h"
#include "tests/fuzz/random_messages.h"

namespace quorate::fuzz {
namespace {

using peer::StreamKind;

// The first byte of an input.
constexpr unsigned kSceneBits = 0x03;
constexpr unsigned kOfAppends = 0x04;  // streams
constexpr unsigned kInHttp = 0x08;
constexpr unsigned kUnread = 0x04;  // the peer port
constexpr unsigned kInChunks = 0x10;

Scene scene_of(unsigned choice) {
  return static_cast<Scene>((choice & kSceneBits) % kScenes);
}

std::size_t chunk_bytes_of(unsigned choice) {
  return (choice & kInChunks) != 0 ? 7 : 100'000;
}

// Connects the HTTP parser, the frame reader and the replica, as peer::StreamReceiver does.
class StreamEnd final : http::ResponseEvents {
 public:
  StreamEnd(ClusterMember& member, StreamKind kind)
      : member_{member}, frames_{kind, MemberId{2}, kFuzzedMember} {}

  void read(std::string_view bytes, unsigned choice) {
    http::ResponseParser parser{*this, http::ResponseParser::Body::as_said};
    while (!bytes.empty() && is_valid_) {
      const std::string_view chunk = bytes.substr(0, chunk_bytes_of(choice));
      bytes.remove_prefix(chunk.size());
      if ((choice & kInHttp) == 0) {
        on_body(chunk);
      } else if (!parser.put(chunk)) {
        return;
      }
    }
  }

 private:
  void on_head(const http::ResponseHead& head) override { is_valid_ = head.status == 200; }
  void on_body(std::string_view chunk) override {
    const auto take = [this](raft::Message message) { member_.receive(std::move(message)); };
    is_valid_ = is_valid_ && frames_.read(chunk, take).has_value();
  }
  void on_end() override {}

  ClusterMember& member_;
  peer::FrameReader frames_;
  bool is_valid_ = true;
};

std::string chunked_body(std::string_view bytes) {
  std::ostringstream out;
  out << "Transfer-Encoding: chunked\r\n\r\n"
      << std::hex << bytes.size() << "\r\n"
      << bytes << "\r\n0\r\n\r\n";
  return out.str();
}

std::string peer_head(std::string_view line, std::string_view from = "2") {
  return std::string{line} + " HTTP/1.1\r\nHost: x\r\nX-Server-From: " + std::string{from} +
         "\r\nX-Server-Version: 3.5.30\r\nX-Min-Cluster-Version: 3.0.0\r\nX-Etcd-Cluster-ID: c1\r\n"
         "X-Raft-To: 1\r\nX-PeerURLs: http://127.0.0.1:1,unix://a:1\r\nX-Quorate-Table-Format: "
         "3\r\n";
}

std::string peer_request(std::string_view line, std::string_view body = {},
                         std::string_view from = "2") {
  return peer_head(line, from) + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         std::string{body};
}

std::string posted_message(Rng& rng) {
  std::string body;
  peer::append_message(random_message(rng), body);
  return peer_request("POST /raft", body, rng.chance(1, 4) ? "9" : "2");
}

std::string posted_batch(Rng& rng) {
  std::string body;
  for (auto left = rng.below(4); left > 0; --left) {
    body = peer::message_frame(std::move(body), random_message(rng));
  }
  return peer_request("POST /raft/batch", body);
}

std::string posted_snapshot(Rng& rng) {
  std::string message;
  peer::append_message(random_snapshot_message(rng), "{}", message);
  std::string body;
  append_big_endian(message.size(), body);
  return peer_head("POST /raft/snapshot") + chunked_body(body + message + "image");
}

std::string some_peer_request(Rng& rng) {
  switch (rng.below(12)) {
    case 0:
      return peer_request("POST /leases", "\x08\x07");
    case 1:
      return peer_request("POST /leases/internal", peer::lease_question(LeaseId{7}));
    case 2:
      return peer_request("POST /members/promote/" + std::to_string(rng.below(5)));
    case 3:
      if (rng.chance(1, 3)) return peer_request("GET /members/position");
      return peer_request("GET /members/hashkv", rng.chance(1, 2)
                                                     ? R"({"revision":1})"
                                                     : R"({"revision":-9223372036854775808})");
    case 4:
      return peer_request(rng.chance(1, 2) ? "GET /raft/stream/msgapp/2"
                                           : "GET /raft/stream/message/9");
    case 5:
    case 6:
    case 7:
      return posted_snapshot(rng);
    case 8:
      return posted_batch(rng);
    default:
      return posted_message(rng);
  }
}

}  // namespace

bool feed_stream(std::string_view bytes) {
  if (bytes.empty()) return true;
  const unsigned choice = static_cast<unsigned char>(bytes[0]);
  return keeps_invariants([&] {
    ClusterMember member{scene_of(choice)};
    StreamEnd end{member, (choice & kOfAppends) != 0 ? StreamKind::append : StreamKind::message};
    end.read(bytes.substr(1), choice);
    member.pass_time();
  });
}

bool feed_peer_port(std::string_view bytes) {
  if (bytes.empty()) return true;
  const unsigned choice = static_cast<unsigned char>(bytes[0]);
  bytes.remove_prefix(1);
  return keeps_invariants([&] {
    ClusterMember member{scene_of(choice)};
    member.serve(bytes.starts_with("PRI") ? Protocol::http2 : Protocol::http1,
                 (choice & kUnread) != 0 ? Reading::off : Reading::on, bytes,
                 chunk_bytes_of(choice));
    member.pass_time();
  });
}

std::vector<std::string> stream_corpus() {
  Rng rng{1};
  std::vector<std::string> corpus;
  while (corpus.size() < 1000) {
    auto choice = static_cast<unsigned>(rng.below(32));
    const bool commits = rng.chance(1, 3);
    if (commits) choice &= ~kSceneBits;
    const StreamKind kind = (choice & kOfAppends) != 0 ? StreamKind::append : StreamKind::message;
    peer::FrameWriter writer{kind};
    std::string frames = peer::sign_of_life(kind);
    if (commits) frames += writer.write(random_commit(rng));
    for (auto count = rng.below(8); count > 0; --count) frames += writer.write(random_message(rng));
    if ((choice & kInHttp) != 0) frames = "HTTP/1.1 200 OK\r\n" + chunked_body(frames);
    corpus.push_back(static_cast<char>(choice) + frames);
  }
  return corpus;
}

std::vector<std::string> peer_port_corpus() {
  Rng rng{1};
  std::vector<std::string> corpus;
  while (corpus.size() < 400) {
    std::string input{static_cast<char>(rng.below(32))};
    for (auto count = 1 + rng.below(5); count > 0; --count) input += some_peer_request(rng);
    corpus.push_back(std::move(input));
  }
  return corpus;
}

}  // namespace quorate::fuzz
