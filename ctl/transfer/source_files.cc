#include "ctl/transfer/source_files.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"

namespace quorate::ctl::transfer {
namespace {

using Path = std::filesystem::path;

Error unreadable_path(const Path& path, int number) {
  return {Code::unknown, fmt::format("cannot read {}: {}", path.string(), go_errno(number))};
}

Error unfit_path(const Path& path, std::string_view why) {
  return {Code::invalid_argument, fmt::format("{} {}", path.string(), why)};
}

SourceFile source_file(std::string name, const struct stat& facts) {
  return {std::move(name), static_cast<std::uint64_t>(facts.st_size), facts.st_ino,
          facts.st_mtim.tv_sec % 1'000'000'000 * 1'000'000'000 + facts.st_mtim.tv_nsec};
}

// True if the nearest .gitmodules above the directory has a line `path = ...` that names it.
bool is_submodule(const Path& directory) {
  std::error_code error;
  const Path real = std::filesystem::canonical(directory, error);
  for (Path above = real; above.has_relative_path();) {
    above = above.parent_path();
    std::ifstream modules{above / ".gitmodules"};
    if (!modules) continue;
    const auto bare = [](std::string text) {
      std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '"'; });
      return text;
    };
    const std::string wanted = bare("path=" + real.lexically_relative(above).string());
    for (std::string line; std::getline(modules, line);) {
      if (bare(line) == wanted) return true;
    }
    break;
  }
  return false;
}

class DirectoryWalk {
 public:
  explicit DirectoryWalk(Path real_root) : root_{std::move(real_root)} {}

  // `folder` is the directory's path below the root, with a slash at its end.
  Status add_directory(const Path& path, const struct stat& facts, const std::string& folder) {
    const std::pair id{facts.st_dev, facts.st_ino};
    if (std::ranges::count(open_, id) > 0) {
      return unfit_path(path, "leads back to a directory that contains it; remove the link");
    }
    open_.push_back(id);
    std::error_code error;
    for (std::filesystem::directory_iterator each{path, error}, end; !error && each != end;
         each.increment(error)) {
      const std::string name = each->path().filename().string();
      if (name.starts_with('.')) {
        found_.hidden.insert(folder + name);
      } else if (Status added = add(each->path(), folder + name); !added) {
        return added;
      }
    }
    open_.pop_back();
    if (!error && std::filesystem::is_empty(path, error) && is_submodule(path)) {
      found_.missing_submodules.push_back(folder);
    }
    return error ? unreadable_path(path, error.value()) : Status{};
  }

  SourceFiles take() {
    std::ranges::sort(found_.files, {}, &SourceFile::name);
    return std::move(found_);
  }

 private:
  Status add(const Path& path, std::string name) {
    struct stat facts {};
    if (::lstat(path.c_str(), &facts) != 0) return unreadable_path(path, errno);
    if (S_ISLNK(facts.st_mode)) {
      if (Status inside = check_link(path); !inside) return inside;
      if (::stat(path.c_str(), &facts) != 0) return unreadable_path(path, errno);
    }
    if (S_ISDIR(facts.st_mode)) return add_directory(path, facts, name + '/');
    if (!S_ISREG(facts.st_mode)) return unfit_path(path, "is neither a file nor a directory");
    found_.files.push_back(source_file(std::move(name), facts));
    return {};
  }

  // A link in a pull request must not copy the secrets of the machine that imports it, such as the
  // token in .git/config. The files of a mounted ConfigMap are links into a folder ..TIME.
  [[nodiscard]] Status check_link(const Path& path) const {
    std::error_code error;
    const Path target = std::filesystem::canonical(path, error);
    if (error)
      return unfit_path(path, "is a link that cannot be followed: " + go_errno(error.value()));
    const auto [rest_of_root, below] = std::ranges::mismatch(root_, target);
    const bool is_inside = rest_of_root == root_.end();
    const auto is_hidden = [](const Path& name) {
      return name.native().starts_with('.') && !name.native().starts_with("..");
    };
    if (is_inside && std::none_of(below, target.end(), is_hidden)) return {};
    return unfit_path(path,
                      fmt::format("is a link to {}, which is {}; replace the link with a copy",
                                  target.string(), is_inside ? "hidden" : "outside the directory"));
  }

  const Path root_;
  std::vector<std::pair<dev_t, ino_t>> open_;  // the directories from the root inwards
  SourceFiles found_{.is_directory = true, .files = {}};
};

}  // namespace

Result<SourceFiles> find_source_files(const std::string& path) {
  struct stat facts {};
  if ((path == "-" ? ::fstat(STDIN_FILENO, &facts) : ::stat(path.c_str(), &facts)) != 0) {
    return unreadable_path(path, errno);
  }
  if (S_ISREG(facts.st_mode)) return SourceFiles{.files = {source_file(path, facts)}};
  if (!S_ISDIR(facts.st_mode) || path == "-") return SourceFiles{};
  std::error_code error;
  DirectoryWalk walk{std::filesystem::canonical(path, error)};
  if (error) return unreadable_path(path, error.value());
  if (const Status walked = walk.add_directory(path, facts, ""); !walked) return walked.error();
  return walk.take();
}

}  // namespace quorate::ctl::transfer
