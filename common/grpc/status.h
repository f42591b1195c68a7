// How errors and deadlines are written in gRPC's headers and trailers.
// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/error.h"

namespace quorate::grpc {

// grpc-message: '%' and bytes outside 0x20-0x7e are written as %XX. Decoding keeps a '%' unchanged
// unless two hexadecimal digits follow it, so that a faulty peer's text is not lost.
[[nodiscard]] std::string percent_encode(std::string_view text);
[[nodiscard]] std::string percent_decode(std::string_view text);

// grpc-timeout: one to `digits_max` digits and a unit of H M S m u n. Nothing when malformed; a
// timeout too long for nanoseconds becomes the longest one.
[[nodiscard]] std::optional<std::chrono::nanoseconds> parse_timeout(std::string_view text,
                                                                    std::size_t digits_max = 8);
// Uses the finest unit that needs at most eight digits, and rounds up. "0n" if no time is left.
[[nodiscard]] std::string format_timeout(std::chrono::nanoseconds timeout);

// grpc-status: a decimal number; codes above 16 stay as they are. Nothing when malformed.
[[nodiscard]] std::optional<Code> parse_status(std::string_view text);

// The gRPC code for an HTTP status that came without a grpc-status.
[[nodiscard]] Code code_of_http_status(int http_status);
// "Not Found" for 404; empty for an unknown status.
[[nodiscard]] std::string_view http_status_text(int http_status);

// The gRPC code and the name for the error code of a stream reset (RFC 9113 §7).
[[nodiscard]] Code code_of_reset(std::uint32_t http2_error);
[[nodiscard]] std::string http2_error_name(std::uint32_t http2_error);

}  // namespace quorate::grpc
