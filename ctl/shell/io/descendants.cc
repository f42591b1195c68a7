#include "ctl/shell/io/descendants.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "common/fs/descriptor.h"

namespace quorate::ctl {
namespace {

// The file begins with "ID (NAME) STATE PARENT GROUP SESSION". A name may hold any character.
std::optional<Descendant> read_process(int id) {
  std::array<char, 256> bytes{};
  const auto file = Descriptor::open(fmt::format("/proc/{}/stat", id), O_RDONLY);
  const std::string text{bytes.data(), read_all_at(file.get(), 0, bytes).value_or(0)};
  std::istringstream fields{text.substr(text.rfind(')') + 1)};
  Descendant process{.id = id};
  char state = 0;
  if (!(fields >> state >> process.parent >> process.group >> process.session)) return std::nullopt;
  const std::size_t name = text.find('(') + 1;
  if (state != 'Z') process.name = text.substr(name, text.rfind(')') - name);
  return process;
}

std::string proc_link(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::read_symlink(path, unknown).string();
}

}  // namespace

std::vector<Descendant> descendants(const std::vector<Descendant>& spared) {
  ::siginfo_t child{};
  const bool has_children = ::waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT) == 0;
  if (!has_children || proc_link("/proc/self") != std::to_string(::getpid())) return {};
  std::map<int, std::vector<Descendant>> children;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{"/proc", error}, end; !error && entry != end;
       entry.increment(error)) {
    const int id = std::atoi(entry->path().filename().c_str());
    const auto process = id > 0 ? read_process(id) : std::nullopt;
    if (!process || std::ranges::count(spared, id, &Descendant::id) > 0) continue;
    children[process->parent].push_back(*process);
  }
  std::vector<Descendant> found = children[::getpid()];
  for (std::size_t i = 0; i < found.size(); ++i) {
    const auto& below = children[found[i].id];
    found.insert(found.end(), below.begin(), below.end());
  }
  return found;
}

bool shares_descriptor(int process, int descriptor) {
  return proc_link(fmt::format("/proc/{}/fd/{}", process, descriptor)) ==
         proc_link(fmt::format("/proc/self/fd/{}", descriptor));
}

}  // namespace quorate::ctl
