take /usr/bin/{git,git-upload-pack,git-receive-pack,curl} /usr/share/git-core/templates
mkdir -p usr/lib/git-core usr/local/bin data
ln -s /usr/bin/git usr/lib/git-core
install -D /gitea app/gitea/gitea
libraries app/gitea/gitea
ln -s /app/gitea/gitea usr/local/bin
account git 1000 /data/git
install "$source/entrypoint" usr/bin
