// The server omits this summary if it runs under the name `etcd`, or if --log-format=json or
// --logger asks for a JSON log on the terminal.
#include "server/wiring/ready_text.h"

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <unistd.h>

#include "common/text/hidden_passwords.h"
#include "common/text/shell_word.h"
#include "common/version.h"

namespace quorate {
namespace {

constexpr std::size_t kLabelColumns = 9;

std::string absolute_path(const std::string& path) {
  std::error_code unknown;  // the working directory is gone
  const std::filesystem::path whole = std::filesystem::absolute(path, unknown);
  return unknown ? path : whole.lexically_normal().string();
}

// After an unpacked tar file or a build, the command line is near the server, but not in PATH.
std::string quoratectl_command() {
  const char* const variable = std::getenv("PATH");
  std::istringstream folders{variable == nullptr ? "" : variable};
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (::access((folder + "/quoratectl").c_str(), X_OK) == 0) return "quoratectl";
  }
  std::error_code unknown;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path();
  for (const auto& near : {folder / "quoratectl", folder.parent_path() / "ctl/quoratectl"}) {
    if (::access(near.c_str(), X_OK) == 0) return shell_word(near.string());
  }
  return "quoratectl";
}

// The server does not know the client's files, so they stay placeholders.
std::string status_command(const config::Config& config, const Url& url, bool has_users) {
  const config::TlsConfig& tls = config.client_tls;
  const bool needs_certificate = url.is_tls() && !tls.trusted_ca_file.empty();
  std::string command = quoratectl_command();
  if (url.text() != "http://localhost:2379") command += " --endpoints " + shell_word(url.text());
  if (url.is_tls()) {
    command += tls.has_certificate() ? " --cacert CA_FILE" : " --insecure-skip-tls-verify";
  }
  if (needs_certificate) command += " --cert CERT_FILE --key KEY_FILE";
  if (has_users && !(needs_certificate && tls.client_cert_auth)) command += " --user root";
  return command + " status";
}

}  // namespace

std::string ready_text(const config::Config& config, bool has_users) {
  const Url& url = config.cluster.advertise_client_urls.front();
  const auto line = [](std::string label, const std::string& text) {
    label.resize(kLabelColumns, ' ');
    return "  " + label + text + '\n';
  };
  std::string text = "\nQuorate " + std::string{project_version()} + " is ready.\n";
  for (const Url& each : config.cluster.advertise_client_urls) text += line("clients", each.text());
  for (const Url& each : config.cluster.advertise_peer_urls) text += line("peers", each.text());
  text += line("data", absolute_path(config.member.data_dir));
  if (config.http.enable_console && config.http.enable_grpc_gateway && !url.is_unix()) {
    text += line("console", url.text() + "/ui");
  }
  return without_url_passwords(text + line("try", status_command(config, url, has_users)) + '\n');
}

}  // namespace quorate
