// All bytes that a member reads from other members. None of them may break an invariant.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::fuzz {

// The response that carries a stream: its head, its chunks, frames and messages, which go on into a
// replica. The first byte chooses the scene, the kind of stream, and whether HTTP is left out.
bool feed_stream(std::string_view bytes);
// One connection to the peer port. The first byte chooses the scene and the chunk size.
bool feed_peer_port(std::string_view bytes);
// The response to each request that a member makes of another one, over loopback.
bool feed_peer_response(std::string_view bytes);
// The body of a response, for the parsers that need no connection: reports and times.
bool feed_peer_body(std::string_view bytes);
// An uploaded snapshot, through the disk into a replica. The first byte chooses its format. Each
// three further bytes change one byte of a valid snapshot.
bool feed_peer_snapshot(std::string_view bytes);

std::vector<std::string> stream_corpus();
std::vector<std::string> peer_port_corpus();
std::vector<std::string> peer_response_corpus();
std::vector<std::string> peer_body_corpus();
std::vector<std::string> peer_snapshot_corpus();

}  // namespace quorate::fuzz
