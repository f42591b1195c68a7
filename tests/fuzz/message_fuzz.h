// Fuzz targets for the message parsers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::fuzz {

// gRPC's framing. The first byte chooses the chunk size of the rest, which must make no difference.
bool feed_frames(std::string_view bytes);
// A request in JSON. The first byte chooses the method. An accepted request must be the same after
// it is printed and parsed again.
bool feed_json(std::string_view bytes);
// The hand-written put parser. It must agree with protobuf, but may refuse unknown fields.
bool feed_put(std::string_view bytes);
// An entry of the log: decoded, or refused with a reason.
bool feed_command(std::string_view bytes);

std::vector<std::string> frame_corpus();
std::vector<std::string> json_corpus();
std::vector<std::string> put_corpus();
std::vector<std::string> command_corpus();

}  // namespace quorate::fuzz
