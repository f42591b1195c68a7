// The client API over a replica that needs no disk and no clock, and connections without sockets.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace quorate::fuzz {

enum class Protocol { http1, http2 };
enum class Reading { on, off };  // whether the client reads the responses

class LoneMember {
 public:
  LoneMember();
  ~LoneMember();

  // Sends these bytes in chunks and closes the connection. Returns all that the server sent.
  std::string serve(Protocol protocol, Reading reading, std::string_view bytes,
                    std::size_t chunk_bytes);
  // From now on the password checker's queue is full.
  void overload_password_checker();
  // True if the server holds no streams, bytes or budget for clients.
  [[nodiscard]] bool is_quiet() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate::fuzz
