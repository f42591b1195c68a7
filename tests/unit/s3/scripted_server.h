// An HTTP server on loopback that gives prepared responses, for the faults that a real store shows
// too seldom. Each connection carries one request.
#pragma once

#include <array>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/s3/settings.h"
#include "tests/unit/dial/listeners.h"

namespace quorate::test {

using Environment = std::map<std::string, std::string>;

// Stands in for the environment of the process, so that no setting of the machine counts.
inline s3::Variables variables_of(Environment values) {
  values.emplace("HOME", "/nonexistent");
  return [values](const char* name) { return values.contains(name) ? values.at(name) : ""; };
}

// Each of `headers` ends with CRLF.
inline std::string reply(int status, const std::string& body = "",
                         const std::string& headers = "") {
  return "HTTP/1.1 " + std::to_string(status) + " X\r\nConnection: close\r\n" + headers +
         "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

inline std::string error_xml(const std::string& code, const std::string& message = "") {
  return "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
}

inline bool has(std::string_view text, std::string_view part) {
  return text.find(part) != text.npos;
}

class ScriptedServer {
 public:
  // An empty response closes the connection. Requests beyond the script get the status 418.
  explicit ScriptedServer(std::vector<std::string> script)
      : script_{std::move(script)}, thread_{[this] { serve(); }} {}
  ~ScriptedServer() {
    listener_.stop();
    thread_.join();
  }

  [[nodiscard]] std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_.port());
  }
  // With their heads and bodies.
  [[nodiscard]] std::vector<std::string> requests() {
    const std::lock_guard lock{mutex_};
    return requests_;
  }

 private:
  static std::string receive(int socket) {
    std::string bytes;
    std::array<char, 65536> buffer{};
    for (std::size_t size = SIZE_MAX; bytes.size() < size;) {
      const ssize_t got = ::recv(socket, buffer.data(), buffer.size(), 0);
      if (got <= 0) break;
      bytes.append(buffer.data(), static_cast<std::size_t>(got));
      const std::size_t end = bytes.find("\r\n\r\n");
      if (end == bytes.npos) continue;
      const std::size_t length = bytes.substr(0, end).find("Content-Length: ");
      size = end + 4 + (length == bytes.npos ? 0 : std::stoul(bytes.substr(length + 16, 20)));
    }
    return bytes;
  }

  void serve() {
    for (std::size_t count = 0;; ++count) {
      const int socket = listener_.accept();
      if (socket < 0) return;
      std::string request = receive(socket);
      {
        const std::lock_guard lock{mutex_};
        requests_.push_back(std::move(request));
      }
      const std::string response = count < script_.size() ? script_[count] : reply(418);
      (void)::send(socket, response.data(), response.size(), MSG_NOSIGNAL);
      ::close(socket);
    }
  }

  const std::vector<std::string> script_;
  Listener listener_{"127.0.0.1"};
  std::mutex mutex_;  // the test reads `requests_` while the thread runs
  std::vector<std::string> requests_;
  std::thread thread_;
};

}  // namespace quorate::test
