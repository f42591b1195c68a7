// The endpoint, the region and the source of the credentials, from the variables and files that
// AWS's tools read. Nothing here uses the network or runs a program.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/http/web_address.h"
#include "common/result.h"
#include "common/text/url.h"

namespace quorate::s3 {

using Fields = std::map<std::string, std::string>;

struct Credentials {
  std::string id;
  std::string secret;
  std::string token{};  // of a session; may be empty
};

// A service that gives temporary credentials for a token: STS, or the agent of a container.
struct Issuer {
  http::WebAddress address;
  std::string token_file{};  // comes before `token`
  std::string token{};
  std::string role{};  // empty for the agent of a container
  std::string session_name{};

  [[nodiscard]] bool is_sts() const { return !role.empty(); }
};

enum class Addressing { automatic, path, virtual_host };

// The kind of AWS endpoint to use.
struct Variant {
  bool is_fips = false;
  bool is_dual_stack = false;
};

struct Settings {
  Credentials credentials;
  std::string region;
  std::optional<Url> endpoint{};                       // nothing: AWS
  std::string endpoint_variable = "AWS_ENDPOINT_URL";  // the one that would change it
  Addressing addressing = Addressing::automatic;
  std::string ca_file{};           // empty: the system's CAs
  std::optional<Issuer> issuer{};  // if it is set, `credentials` is empty
  Fields encryption{};             // the headers for server-side encryption
  Variant variant{};
};

// Returns the value of an environment variable; empty if it is not set.
using Variables = std::function<std::string(const char* name)>;
[[nodiscard]] std::string process_variable(const char* name);

// Reads the files anew with each call. No error holds a secret.
[[nodiscard]] Result<Settings> read_settings(const Variables& variables);

// The place of a bucket.
struct Address {
  Url server;
  std::string host;  // for the Host header, which lacks a default port
  std::string path;  // "/bucket", or empty if the host names the bucket
};

[[nodiscard]] Result<Address> address_of(const Settings& settings, const std::string& bucket);

}  // namespace quorate::s3
