#include "server/bootstrap/name_files.h"

#include <filesystem>
#include <optional>
#include <stdexcept>

#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/text/comma_list.h"
#include "common/text/text_encoding.h"

namespace quorate::bootstrap {
namespace {

std::optional<std::string> line_in(const std::filesystem::path& file) {
  PosixDisk disk;
  const auto bytes = read_small_file(disk, file);
  if (!bytes) throw std::runtime_error{bytes.error().message};
  if (!*bytes) return {};
  const auto text = decode_text(**bytes);  // an operator may have written the file
  return std::string{trimmed(text ? *text : **bytes)};
}

}  // namespace

void NameFiles::store(std::string_view token, Self& self) const {
  PosixDisk disk;
  self.report.cluster_name = cluster_name_in(token);
  const Status done = write_durably(disk, place_.cluster_name, self.report.cluster_name + '\n');
  if (!done) throw std::runtime_error{done.error().message};
}

void NameFiles::load(Self& self) const {
  self.report.cluster_name = cluster_name_in(line_in(place_.cluster_name).value_or(""));
}

void NameFiles::note_start(const Self& self, const Log& log) const {
  const Running& me = self.report;
  if (const std::string wanted = cluster_name_in(self.token);
      !me.join.empty() && !wanted.empty() && wanted != me.cluster_name) {
    log.warn("--initial-cluster-token is not the cluster's name",
             {{"initial-cluster-token", wanted},
              {"cluster-name", me.cluster_name},
              {"advice", "To name the cluster, write the token into " +
                             place_.cluster_name.string() + " on each member, and restart it."}});
  }
}

}  // namespace quorate::bootstrap
